(ns jepsen.balsa.watch
  "The watch workload. While other clients write, watchers are repeatedly disconnected, at random or by a fault. Each watcher
  then connects to another server, and resumes after its last received revision. Checked by jepsen.balsa.changes."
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
  "The lists of selectors (query parameters) that determine which keys a watcher watches. The empty list selects all keys."
  [["prefix=w0/"] ["prefix=w1/" "prefix=w2/"] ["prefix=w2/" "key=w0/1" "key=probe"] []])

(defn steps
  "Converts the events of a new or resumed watch to the steps that a client observes:

    [:anew]               the watch starts without prior state
    [:state 58 {…}]       the keys that exist at revision 58, as a map from key to [revision value]
    [:changes 59 {…}]     the changes of revision 59; the value of a deleted key is nil
    [:progress 60]        all changes up to revision 60 were delivered
    [:compacted]          changes were lost to compaction
    [:torn 61 {…}]        revision 61 was incomplete when later events arrived

  A client may resume after an event that is marked :whole. Changes after the last :whole event are omitted, because the
  client receives them again on resuming."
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
  "Returns the watcher's position after these steps: the last fully received revision, or nil if the watcher must start over.
  `after` is the watcher's position before the steps."
  [after steps]
  (reduce (fn [_ [_ revision]] revision) after steps))

(defn- borrow!
  "Reserves and returns the watcher with this ID. If `id` is nil, picks an idle watcher, or creates a new watcher if none is
  idle."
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
  "Watches through a node's native API, and returns the events. This function is used unless the test has its own :watch
  function."
  [test node & arguments]
  (apply stream/watch (db/url test node) arguments))

(defn- listen!
  "Connects the watcher to a random server, excluding the watcher's previous server. Picks the protocol at random:
  Server-Sent Events, JSON lines or long polling. Returns the watcher with the received steps appended to its :steps."
  [test {:keys [selectors after node] :as watcher} until]
  (let [node (random/one-of (remove #{node} (:nodes test)))
        form (random/one-of [:server-sent :lines :poll])
        done (steps (nil? after) (not= :poll form) ((:watch test native-watch) test node selectors after form until))
        done (if (= [[:anew]] done) [] done)]
    (assoc watcher :node node, :after (place after done), :steps (into (:steps watcher []) done))))

(defn- listen-to-the-end!
  "Keeps watching until the watcher has reached the current revision. Times out after patience-ms. Returns the watcher, with
  :behind? true if the watcher has not caught up."
  [test server watcher]
  (let [{:keys [revision]} (kv/get server "ready")
        end (+ (System/currentTimeMillis) patience-ms)]
    (loop [watcher watcher]
      (if (or (<= revision (or (:after watcher) 0)) (< end (System/currentTimeMillis)))
        (assoc watcher :behind? (< (or (:after watcher) 0) revision))
        (recur (listen! test watcher {:ms 1000, :lines-max Long/MAX_VALUE}))))))

(defn- watch!
  "Performs a :watch operation, and returns the completed operation. The operation's value includes the received :steps. With
  :to-the-end?, the outcome is :ok if the watcher caught up, and :info if not. Without :to-the-end?, the operation fails if
  the watcher received no steps."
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
  "Returns a generator of watches, deletes and writes. A write sets either one key, or several keys in one transaction."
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
  "Returns the workload. In the final phase, each watcher catches up with all remaining changes."
  [_opts]
  (let [watchers (atom (sorted-map))]
    {:client (->WatchClient nil watchers)
     :generator (generator)
     :enough changes/told-enough
     :checker (checker/compose {:watch changes/check, :revisions revisions/checker})
     :early-checker changes/check
     :final-generator (delay (for [id (keys @watchers)] {:f :watch, :value {:watcher id, :to-the-end? true}}))}))
