(ns jepsen.balsa.watch
  "Watchers that are cut off again and again, at random or by a fault, and go on at another server behind what they were
  told. Others write. Judged by jepsen.balsa.changes."
  (:require [jepsen.balsa.changes :as changes]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.revisions :as revisions]
            [jepsen.balsa.stream :as stream]))

(def ^:private prefixes ["w0/" "w1/" "w2/"])
(def ^:private keys-per-prefix 4)
(def ^:private patience-ms 30000)

(def ^:private native-selections
  "What a watcher may want: some keys, or all of the store."
  [["prefix=w0/"] ["prefix=w1/" "prefix=w2/"] ["prefix=w2/" "key=w0/1" "key=probe"] []])

(defn steps
  "Events, of a watch that begins anew or not, as what a client makes of them:

    [:anew]               it knows nothing
    [:state 58 {…}]       the keys that there are at revision 58, by name as [revision value]
    [:changes 59 {…}]     what revision 59 has changed; a value is nil where a key was deleted
    [:progress 60]        all up to revision 60 was told
    [:compacted]          changes were lost
    [:torn 61 {…}]        a revision that was not told to its end, though more was told

  What came behind the last whole event is left out, since a client that goes on is told it once more."
  [anew? initial? events]
  (loop [events events, part {}, listing? (and anew? initial?), steps (if anew? [[:anew]] [])]
    (if-let [[{:keys [type revision key value modRevision whole]} & events] (seq events)]
      (let [at (some->> part vals first first)
            torn? (and at revision (not listing?) (or (= "progress" type) (not= at revision)))
            steps (cond-> steps torn? (conj [:torn at part]))
            part (if torn? {} part)]
        (case type
          "compacted" (recur events {} initial? (conj steps [:compacted]))
          "no-leader" (recur events part listing? steps)
          "progress" (recur events {} false (conj steps (if listing? [:state revision part] [:progress revision])))
          (let [part (assoc part key [(or modRevision revision) value])]
            (cond
              (not whole) (recur events part listing? steps)
              listing? (recur events {} false (conj steps [:state revision part]))
              :else (recur events {} false (conj steps [:changes revision part]))))))
      steps)))

(defn place
  "Behind which revision a watcher goes on that has done these steps; nil when it begins anew."
  [after steps]
  (reduce (fn [_ [_ revision]] revision) after steps))

(defn- borrow!
  "A watcher that nobody uses, the one with this id if there is one, or a new one."
  [test watchers id]
  (locking watchers
    (let [idle (remove :busy? (vals @watchers))
          new-id (count @watchers)
          selections (:selections test native-selections)
          watcher (cond
                    id (@watchers id)
                    (seq idle) (random/one-of idle)
                    :else {:id new-id, :selectors (selections (mod new-id (count selections)))})]
      (swap! watchers assoc (:id watcher) (assoc watcher :busy? true))
      watcher)))

(defn- native-watch
  "The events of a watch at a node, unless the test has a :watch function for another API."
  [test node & arguments]
  (apply stream/watch (db/url test node) arguments))

(defn- listen!
  "Has the watcher listen at another server than before, in one of three ways; it, with the :steps that it did."
  [test {:keys [selectors after node] :as watcher} until]
  (let [node (random/one-of (remove #{node} (:nodes test)))
        form (random/one-of [:server-sent :lines :poll])
        done (steps (nil? after) (not= :poll form) ((:watch test native-watch) test node selectors after form until))
        done (if (= [[:anew]] done) [] done)]
    (assoc watcher :node node, :after (place after done), :steps (into (:steps watcher []) done))))

(defn- listen-to-the-end!
  "Has the watcher listen until it was told everything that there is now; it, or as far as it came after a long time."
  [test server watcher]
  (let [{:keys [revision]} (kv/get server "ready")
        end (+ (System/currentTimeMillis) patience-ms)]
    (loop [watcher watcher]
      (if (or (<= revision (or (:after watcher) 0)) (< end (System/currentTimeMillis)))
        (assoc watcher :behind? (< (or (:after watcher) 0) revision))
        (recur (listen! test watcher {:ms 1000, :lines-max Long/MAX_VALUE}))))))

(defn- watch!
  "One watcher's next steps."
  [test server watchers {{:keys [watcher to-the-end?]} :value, :as op}]
  (let [{:keys [id selectors] :as before} (borrow! test watchers watcher)
        {:keys [steps behind?] :as after} (if to-the-end?
                                            (listen-to-the-end! test server before)
                                            (listen! test before {:ms (random/between 100 1500)
                                                                  :lines-max (random/one-of [Long/MAX_VALUE
                                                                                             (random/between 1 60)])}))]
    (swap! watchers assoc id (dissoc after :steps :busy? :behind?))
    (merge op
           {:value {:watcher id, :selectors selectors, :steps steps}}
           (cond
             behind? {:type :info, :error :behind}
             (or to-the-end? (seq steps)) {:type :ok}
             :else {:type :fail, :error :nothing-told}))))

(defrecord WatchClient [server watchers]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ test {:keys [f value] :as op}]
    (case f
      :write (do (if (next value)
                   (kv/txn! server {:then (for [[k v] value] {:put {:key k, :value (str v)}})})
                   (let [[[k v]] value] (kv/put! server k (str v))))
                 (assoc op :type :ok))
      :delete (do (kv/delete! server value)
                  (assoc op :type :ok))
      :watch (watch! test server watchers op))))

(defn- generator
  "Watchers, and writes of one key or of several at one revision."
  []
  (let [values (atom 0)
        some-key #(str (random/one-of prefixes) (random/below keys-per-prefix))]
    (fn [_test _ctx]
      (case (int (random/below 8))
        (0 1) {:f :watch, :value nil}
        2 {:f :delete, :value (some-key)}
        (3 4 5) {:f :write, :value [[(some-key) (swap! values inc)]]}
        {:f :write, :value (vec (for [k (distinct (repeatedly 4 some-key))] [k (swap! values inc)]))}))))

(defn workload
  "At the end each watcher hears of all that it has not heard of yet."
  [_opts]
  (let [watchers (atom (sorted-map))]
    {:client (->WatchClient nil watchers)
     :generator (generator)
     :enough changes/told-enough
     :checker (checker/compose {:watch changes/check, :revisions revisions/checker})
     :early-checker changes/check
     :final-generator (delay (for [id (keys @watchers)] {:f :watch, :value {:watcher id, :to-the-end? true}}))}))
