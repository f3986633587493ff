(ns jepsen.balsa.app.cacher
  "A test application that modifies the keys under a prefix, and records snapshots of a CachedPrefix, the Java client's local
  copy of those keys. Each write also updates the manifest key. The manifest lists all other keys under the prefix, with
  their values."
  (:require [clojure.edn :as edn]
            [jepsen.balsa.app.base :as base])
  (:import (io.balsa.client BalsaClient CachedPrefix CallOption Consistency KeyValue Txn TxnCondition TxnOperation)
           (java.time Duration)))

(def ^:private prefix "cache/")
(def ^:private manifest-key (str prefix "manifest"))
(def ^:private forever (Duration/ofDays 365))

(defn- parse
  "Parses the value of a KeyValue as EDN. Returns nil for nil."
  [item]
  (some-> item KeyValue/.valueText edn/read-string))

(defn- view
  "Returns a snapshot of the cache, as a map. :manifest is the parsed value of the manifest key, and :items maps the number
  of each other key to its value. :revision is the mod revision of the manifest key, or 0 if that key is missing. :claimed is
  the cache's own revision, read just before the snapshot."
  [^CachedPrefix cache]
  (let [claimed (.revision cache)
        items (update-keys (into {} (.snapshot cache)) str)
        manifest (items manifest-key)]
    {:claimed claimed
     :revision (if manifest (KeyValue/.modRevision manifest) 0)
     :manifest (parse manifest)
     :items (into {} (for [[k item] (dissoc items manifest-key)] [(parse-long (subs k (count prefix))) (parse item)]))}))

(defn- sample!
  "Appends a snapshot of the cache to :views, and returns the snapshot."
  [{:keys [cache views]}]
  (locking views
    (peek (swap! views conj (view cache)))))

(defn- open!
  "Opens a CachedPrefix and stores it in the state as :cache, unless the state already has a cache. Returns the state. A
  background thread records a snapshot whenever the cache's revision advances, until the cache is closed."
  [state]
  (when-not (:cache @state)
    (let [cache (.cached ^BalsaClient (:client @state) ^String prefix (base/options))
          opened (swap! state assoc :cache cache :views (atom []))]
      (base/spawn! #(loop []
                      (when (.await cache (inc (:claimed (sample! opened))) forever)
                        (recur))))))
  @state)

(defn- reconnect!
  "Closes the client, and creates another."
  [state]
  (BalsaClient/.close (:client @state))
  (swap! state assoc :client (base/connect @state) :cache nil))

(defn- write!
  "In one transaction, writes the value :id to each key in :puts, deletes each key in :deletes, and updates the manifest.
  Returns an :ok result with the :revision, or a :fail result with the error :conflict if the manifest changed concurrently."
  [^BalsaClient client {:keys [id puts deletes]}]
  (let [^String k manifest-key
        current (.orElse (.get client k (base/options (CallOption/consistency Consistency/LINEARIZABLE))) nil)
        items (merge (apply dissoc (:items (parse current)) deletes) (zipmap puts (repeat id)))
        unchanged (if current (Txn/modRevision k (KeyValue/.modRevision current)) (Txn/absent k))
        operations (concat (map #(Txn/put (str prefix %) (str id)) puts)
                           (map #(Txn/delete (str prefix %)) deletes)
                           [(Txn/put k (pr-str {:id id, :items items}))])
        txn (.then (Txn/when (into-array TxnCondition [unchanged])) (into-array TxnOperation operations))
        result (.commit client txn (if (even? id) (base/options (CallOption/exactlyOnce)) (base/options)))]
    (if (.succeeded result)
      {:type :ok, :revision (.revision result)}
      {:type :fail, :error :conflict})))

(defn- read!
  "Waits for the cache to reach :revision, and then takes a snapshot. The wait ends early after :wait-ms (if given), if the
  thread is interrupted, or if the cache is closed. The result's :views are the last snapshot from the previous read!, if
  any, followed by all later snapshots."
  [{:keys [^CachedPrefix cache views] :as opened} {:keys [revision wait-ms]}]
  (let [reached (try
                  (.await cache revision (if wait-ms (Duration/ofMillis wait-ms) forever))
                  (catch InterruptedException _ :interrupted))]
    (sample! opened)
    {:type :ok, :awaited revision, :reached reached, :views (vec (dedupe (first (swap-vals! views (comp vector peek)))))}))

(defn- respond!
  "Runs a command, and injects the :fault in `argument`, if any; see base/disturbed."
  [state command argument]
  (let [{:keys [client] :as opened} (open! state)]
    (base/disturbed argument #(reconnect! state)
                    (case command
                      :write (fn [] (base/outcome #(write! client argument)))
                      :read #(read! opened argument)))))

(defn -main
  "Serves :write and :read commands from standard input. The argument is an EDN map with the settings for base/connect."
  [settings]
  (let [settings (edn/read-string settings)
        state (atom (assoc settings :client (base/connect settings)))]
    (base/serve! (fn [command argument] (base/outcome #(respond! state command argument))))))
