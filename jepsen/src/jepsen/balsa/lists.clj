(ns jepsen.balsa.lists
  "Checks list-append transactions, as Elle does. Every appended element is unique. Reads reveal the order of the elements,
  and thus dependencies between operations. If the dependencies form a cycle, no serial order explains the history.

  The value of a :txn operation is a sequence of steps. Each step is [:append k element] or [:r k list]. An :append or :read
  operation is a single step, with the value [k element] or [k list]."
  (:require [jepsen.balsa.cycles :as cycles]
            [jepsen.balsa.history :as history]))

(def ^:private shown-max 3)

(defn steps
  "Returns the steps of an operation, in order."
  [{:keys [f value]}]
  (if (= :txn f)
    value
    (let [[k v] value]
      [[({:read :r} f f) k v]])))

(defn- consistent?
  "Returns whether a transaction's reads agree with its own earlier steps. If the transaction has already read the list, a
  read must return that list followed by the elements that the transaction has appended since then. If the transaction has
  only appended to the list, a read must end with the appended elements."
  [op]
  (reduce (fn [known [f k v]]
            (let [{:keys [whole? elements]} (known k)]
              (cond
                (= :append f) (assoc known k {:whole? whole?, :elements (conj (vec elements) v)})
                (= elements (if whole? v (take-last (count elements) v))) (assoc known k {:whole? true, :elements v})
                (nil? elements) (assoc known k {:whole? true, :elements v})
                :else (reduced nil))))
          {} (steps op)))

(defn- longest
  "Returns a map from each key to the longest list that was read for it. That list defines the order of the appends to the
  key."
  [reads]
  (reduce (fn [lists [k list]]
            (cond-> lists
              (<= (count (get lists k [])) (count list)) (assoc k list)))
          {} reads))

(defn- last-of-others
  "Takes a read as [k list reader], and ignores the elements that the reader itself appended. Returns the last remaining
  element as [k element], or nil. `writers` maps each [k element] to the operation that appended the element."
  [writers [k list reader]]
  (last (for [element list :when (not (identical? reader (writers [k element])))] [k element])))

(defn- intermediate?
  "Returns whether a read saw only some of the elements that another transaction appended to the list (G1b)."
  [writers [k :as read]]
  (when-let [[_ element :as added] (last-of-others writers read)]
    (not= element (last (for [[f key v] (steps (writers added)) :when (= [:append k] [f key])] v)))))

(defn- edges
  "Returns the dependency edges for jepsen.balsa.cycles, each as [operation kind operation]. If an element appears in no
  read, it must come after all observed elements of its list. An unobserved element yields edges only if its transaction
  certainly took effect: the transaction was acknowledged, or a read returned another element from that transaction."
  [lists reads writers]
  (let [seen (set (for [[k list] lists, element list] [k element]))
        seen-in-part (into #{} (map (comp :index writers)) seen)
        applied? (fn [{:keys [type index]}] (or (= :ok type) (seen-in-part index)))
        unseen (group-by ffirst (remove (fn [[added writer]] (or (seen added) (not (applied? writer)))) writers))
        next-writers (fn [k n]
                       (if (< n (count (lists k)))
                         [(writers [k (nth (lists k) n)])]
                         (map val (unseen k))))]
    (concat
     (for [[k list] lists, n (range (count list)), after (next-writers k (inc n))]
       [(writers [k (nth list n)]) :ww after])
     (for [[_ _ reader :as read] reads
           :let [added (last-of-others writers read)]
           :when added]
       [(writers added) :wr reader])
     (for [[k list reader] reads, after (next-writers k (count list))]
       [reader :rw after]))))

(defn- orders-unclear
  "Finds the anomalies that make a list's order impossible to determine: incompatible reads, duplicates, and elements that
  were never appended. Returns a map from anomaly name to a few examples. The map is empty if there are no such anomalies."
  [lists reads writers]
  (let [wrong {:incompatible-order (remove (fn [[k list]] (= list (subvec (lists k) 0 (count list)))) reads)
               :duplicated (for [[k list] reads :when (and (seq list) (not (apply distinct? list)))] [k list])
               :never-appended (for [[k list] reads, element list :when (not (writers [k element]))] [k element])}]
    (into {} (for [[what found] wrong :when (seq found)]
               [what (vec (take shown-max (distinct (map #(vec (take 2 %)) found))))]))))

(defn- anomalies
  "Returns a map of the anomalies by name: those from orders-unclear, :G1a (aborted read), :G1b (intermediate read) and
  :internal (a read contradicts its own transaction). If there are none of these, returns the most severe dependency cycle,
  or nil if there is no cycle."
  [ops reads writers]
  (let [lists (longest reads)
        unclear (orders-unclear lists reads writers)
        show (fn [found] (mapv #(dissoc % :invoked :calls) (take shown-max found)))
        aborted (for [[k list reader] reads, element list :when (= :fail (:type (writers [k element])))] reader)
        torn (when (empty? unclear) (map peek (filter #(intermediate? writers %) reads)))
        inconsistent (remove consistent? (distinct (map peek reads)))
        wrong (cond-> unclear
                (seq aborted) (assoc :G1a (show aborted))
                (seq torn) (assoc :G1b (show torn))
                (seq inconsistent) (assoc :internal (show inconsistent)))]
    (if (seq wrong)
      wrong
      (cycles/find-cycle (remove #(= :fail (:type %)) ops) (edges lists reads writers)))))

(defn check
  "Checks a list-append history for strict serializability. Without anomalies, the result is :unknown if no read returned an
  element."
  [_test history]
  (let [ops (filter #(#{:txn :append :read} (:f %)) (history/completions history))
        steps-of (fn [step ops] (for [op ops, [f k v] (steps op) :when (= step f)] [k v op]))
        reads (steps-of :r (filter #(= :ok (:type %)) ops))
        writers (into {} (map (fn [[k v op]] [[k v] op])) (steps-of :append ops))
        found (anomalies ops reads writers)]
    (merge {:valid? (cond (seq found) false (some (comp seq second) reads) true :else :unknown)
            :elements (transduce (map count) + (vals (longest reads)))}
           found)))
