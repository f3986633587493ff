(ns jepsen.balsa.cycles
  "Finds cycles in a dependency graph of operations. Edges are [before kind after], where the kinds are those used by Adya
  and Elle:

    :ww        the second operation wrote a later version than the first wrote
    :wr        the second operation read what the first wrote
    :rw        the second operation wrote a version that the first did not yet see
    :realtime  the first operation ended before the second began; this namespace adds these edges

  A cycle means that no serial order explains the history. The kinds of the cycle's edges determine the anomaly.")

(def ^:private circles
  "The cycle anomalies, most severe first. Each is [name first-kind other-kinds]: the cycle has one edge of first-kind, and
  its remaining edges are of other-kinds. For example, G-single has exactly one :rw edge."
  (let [plain [["G0" :ww #{:ww}]
               ["G1c" :wr #{:ww :wr}]
               ["G-single" :rw #{:ww :wr}]
               ["G2" :rw #{:ww :wr :rw}]]]
    (concat plain (for [[circle edge others] plain]
                    [(str circle "-realtime") edge (conj others :realtime)]))))

(def ^:private tries-max
  "The maximum number of edges to try as the first edge of a cycle. If there are more candidates, the search may miss the
  shortest cycle."
  1000)

(defn- clock-edges
  "Returns edges that encode the real-time order of the operations. Linking every pair of operations would take too many
  edges, so the completions form a chain of :moment nodes instead. Each operation has an edge to the :moment of its own
  completion, and an edge from the last :moment before its invocation. An operation with an unknown outcome counts as never
  completed."
  [ops]
  (let [ended (sort (map :index (remove #(= :info (:type %)) ops)))
        moments (into (sorted-set) ended)]
    (concat
     (map (fn [from to] [[:moment from] :realtime [:moment to]]) ended (rest ended))
     (for [op ops :when (not= :info (:type op))]
       [(:index op) :realtime [:moment (:index op)]])
     (for [op ops
           :let [before (first (rsubseq moments < (:index (:invoked op))))]
           :when before]
       [[:moment before] :realtime (:index op)]))))

(defn- successors
  "Returns a map from each node to its successors."
  [edges]
  (update-vals (group-by first edges) #(mapv peek %)))

(defn- left-in-order
  "Returns all nodes in depth-first postorder."
  [graph]
  (loop [stack (into () (map #(vector :enter %)) (keys graph)), seen (transient #{}), left (transient [])]
    (if-let [[step node] (peek stack)]
      (cond
        (= :leave step) (recur (pop stack) seen (conj! left node))
        (seen node) (recur (pop stack) seen left)
        :else (recur (into (conj (pop stack) [:leave node]) (map #(vector :enter %)) (graph node))
                     (conj! seen node)
                     left))
      (persistent! left))))

(defn- in-circles
  "Returns the edges that lie on a cycle, that is, within a strongly connected component (Kosaraju's algorithm)."
  [edges]
  (let [backwards (successors (map (fn [[from kind to]] [to kind from]) edges))
        group (reduce (fn [group root]
                        (loop [open (list root), group group]
                          (if-let [node (peek open)]
                            (if (group node)
                              (recur (pop open) group)
                              (recur (into (pop open) (backwards node)) (assoc group node root)))
                            group)))
                      {}
                      (rseq (left-in-order (successors edges))))]
    (filterv (fn [[from _ to]] (= (group from) (group to))) edges)))

(defn- way
  "Returns the shortest path between two operations as [kind node] steps, or nil. :moment nodes (see clock-edges) do not
  count toward the path's length."
  [graph from to]
  (loop [near (list [from []]), far [], seen #{}]
    (if-let [[node path] (peek near)]
      (cond
        (= to node) path
        (seen node) (recur (pop near) far seen)
        :else (let [steps (for [[_ kind after] (graph node) :when (not (seen after))]
                            [after (conj path [kind after])])
                    {moments true, ops false} (group-by (comp vector? first) steps)]
                (recur (into (pop near) moments) (into far ops) (conj seen node))))
      (when (seq far)
        (recur (into () far) [] seen)))))

(defn- shortest-circle
  "Returns the shortest cycle that starts with an edge of first-kind and continues with edges of the kinds in `others`. The
  cycle is a sequence of [node kind] pairs, where `kind` is the kind of the node's outgoing edge. Returns nil if no cycle is
  found. Tries at most tries-max starting edges."
  [edges first-kind others]
  (let [edges (in-circles (filter (fn [[_ kind]] (or (= first-kind kind) (others kind))) edges))
        graph (group-by first (filter (comp others second) edges))]
    (->> (filter #(= first-kind (second %)) edges)
         (take tries-max)
         (keep (fn [[from kind to]]
                 (when-let [back (way graph to from)]
                   (map vector (list* from to (map peek back)) (cons kind (map first back))))))
         (reduce (fn [shortest circle]
                   (let [length #(count (remove (comp vector? first) %))]
                     (cond
                       (= 2 (length circle)) (reduced circle)
                       (or (nil? shortest) (< (length circle) (length shortest))) circle
                       :else shortest)))
                 nil))))

(defn find-cycle
  "Returns the most severe cycle, or nil. Each given edge is [operation kind operation]. In the result, :anomaly is the name
  of the anomaly, and :cycle lists the operations. In that list, each operation's :then is the kind of the edge that leads to
  the next operation."
  [ops edges]
  (let [by-index (into {} (map (juxt :index identity)) ops)
        edges (in-circles (concat (clock-edges ops)
                                  (distinct (for [[before kind after] edges :when (not (identical? before after))]
                                              [(:index before) kind (:index after)]))))]
    (when (seq edges)
      (some (fn [[anomaly first-kind others]]
              (when-let [circle (shortest-circle edges first-kind others)]
                {:anomaly anomaly
                 :cycle (vec (for [[node kind] circle :when (by-index node)]
                               (assoc (dissoc (by-index node) :invoked :calls) :then kind)))}))
            circles))))
