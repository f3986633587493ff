(ns jepsen.balsa.app.holder
  "A test application that acquires a grant (a lock, leadership or a permit), writes while holding the grant, and then
  releases it. The application's state is an atom with its settings, its :client, and its most recent :grant."
  (:require [clojure.edn :as edn]
            [jepsen.balsa.app.base :as base]
            [jepsen.balsa.app.candidate :as candidate])
  (:import (io.balsa.client BalsaClient CallOption FenceLostException Held Holder Lease Permit Txn TxnCondition
                            TxnOperation)
           (java.lang AutoCloseable)
           (java.time Duration)
           (java.util Optional)
           (java.util.function Consumer)))

(def ^:private notification-timeout-ms 30000)

(defn- occupy-long-polls!
  "Takes a lock of its own, and waits for it four more times. The client's other waits then use a shared watch, and its
  renewals share batches."
  [^BalsaClient client]
  (let [hour (Duration/ofHours 1)
        lock (.ttl (.lock client (str "unrelated/" (random-uuid))) hour)]
    (dotimes [_ 5]
      (.acquireAsync lock hour))))

(defn- connect!
  "Creates the client, which is busy with other waits two times out of three. If the application takes part in an election,
  also registers an onChange listener that appends each new leader's fencing token to :observed."
  [state]
  (let [{:keys [recipe resource]} @state
        client (base/connect @state)
        observed (atom [])]
    (when (pos? (rand-int 3))
      (occupy-long-polls! client))
    (when (= :election recipe)
      (.onChange (.lock client resource)
                 (reify Consumer
                   (accept [_ holder]
                     (some->> (Optional/.orElse holder nil) Holder/.fence (swap! observed conj))))))
    (swap! state assoc :client client :closed (promise) :observed observed)))

(defn- reconnect!
  "Closes the client, and creates another."
  [state]
  (BalsaClient/.close (:client @state))
  (deliver (:closed @state) true)
  (connect! state))

(defn- acquire!
  "Waits up to :wait-ms to acquire a lock, a permit or leadership, depending on the :recipe setting. Returns an :ok result
  with the :lease, or a :fail result. Exceptions from the client are not caught."
  [{:keys [^BalsaClient client recipe resource permits ttl-ms closed candidate]} {:keys [wait-ms read?]}]
  (let [ttl (Duration/ofMillis ttl-ms)
        wait (Duration/ofMillis wait-ms)
        lock (.ttl (.lock client resource) ttl)
        grant #(if % {:type :ok, :lease %} {:type :fail, :error :lock_held})]
    (case recipe
      :lock (grant (if (zero? wait-ms) (.orElse (.tryAcquire lock) nil) (.acquire lock wait)))
      :semaphore (grant (-> (.semaphore client resource permits) (.ttl ttl) (.acquire wait)))
      :read-write-lock (let [shared (.ttl (.readWriteLock client resource) ttl)]
                         (grant (if read? (.acquireRead shared wait) (.acquireWrite shared wait))))
      :election (candidate/await-term! (or candidate (candidate/join! lock)) wait-ms closed))))

(defn- take!
  "Tries to acquire a grant. If the command has a :fault, injects it during the wait. In a successful response, :key
  identifies the grant: it is the permit's key for a semaphore, and otherwise the fencing token."
  [state command]
  (let [before @state
        {:keys [lease] :as grant} (base/disturbed command #(reconnect! state)
                                                  (fn [] (base/outcome #(acquire! before command))))
        [observed] (swap-vals! (:observed before) #(vec (take-last 1 %)))]
    (swap! state assoc :grant grant :candidate nil)
    (cond-> (select-keys grant [:type :error])
      lease (assoc :key (if (instance? Permit lease) (str (Permit/.key lease)) (Held/.fence lease)))
      (realized? (:closed before)) (assoc :closed? true)
      (seq observed) (assoc :observed observed))))

(defn- guarded-write!
  "Makes a write that succeeds only if the lock or permit is still held. Returns the write's revision, or nil if the servers
  rejected the write."
  [^BalsaClient client lease]
  (if (instance? Permit lease)
    (let [key (Permit/.key lease)
          txn (-> (Txn/when (into-array TxnCondition [(Txn/present key)]))
                  (.then (into-array TxnOperation [(Txn/put "guarded" (str key))])))
          result (.commit client txn (base/options))]
      (when (.succeeded result)
        (.revision result)))
    ;; Pass the token as a number: given the Held object, the client would reject a late write without sending it.
    (let [fence (CallOption/fence (Held/.name lease) (Held/.fence lease))]
      (try
        (.modRevision (.put client "guarded" (str fence) (base/options fence)))
        (catch FenceLostException _ nil)))))

(defn- write!
  "Writes with the current grant, even if the grant has expired. The response includes the client's view of the lease just
  before the write: :alive? and :remaining (in nanoseconds)."
  [{:keys [client], {:keys [^Lease lease]} :grant}]
  (merge {:alive? (.isAlive lease), :remaining (.toNanos (.remaining lease))}
         (base/outcome #(hash-map :type :ok, :revision (guarded-write! client lease)))))

(defn- unreported-loss?
  "Returns true if the lease has been lost and the client does not notify the application within notification-timeout-ms. To
  notify the application, the client must complete the future returned by lost() and, in an election, also interrupt the
  leader's task."
  [{:keys [^Lease lease interrupted]}]
  (and (not (.isAlive lease))
       (not-every? #(deref % notification-timeout-ms nil) (remove nil? [(.lost lease) interrupted]))))

(defn- release!
  "Releases the grant. With :interrupt?, does so on a thread whose interrupt flag is set. In an election, the leader closes
  its LeaderElection, and makes one more write (:last-write) before its task returns. With :stay?, the leader instead ends
  its task without closing the LeaderElection, and so remains a candidate."
  [state {:keys [interrupt? stay?]}]
  (let [{:keys [lease candidate finished] :as grant} (:grant @state)
        response {:unreported-loss? (unreported-loss? grant)}
        close! (fn [resource]
                 (when interrupt?
                   (.interrupt (Thread/currentThread)))
                 (AutoCloseable/.close resource))]
    (cond
      (not candidate) (do (.join (base/spawn! #(close! lease)))
                          response)
      stay? (do (swap! state assoc :candidate candidate)
                (deliver finished true)
                response)
      :else (assoc response :last-write (candidate/resign! grant close! #(write! @state))))))

(defn -main
  "Serves :take, :write, :release and :close commands from standard input. The argument is an EDN map with the settings of
  the client and the recipe."
  [settings]
  (let [state (atom (edn/read-string settings))]
    (connect! state)
    (base/serve! (fn [command argument]
                   (case command
                     :take (take! state argument)
                     :write (write! @state)
                     :release (release! state argument)
                     :close (do (reconnect! state) {:type :ok}))))))
