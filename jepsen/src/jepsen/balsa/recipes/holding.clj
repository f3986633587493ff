(ns jepsen.balsa.recipes.holding
  "The shared workload for locks, elections and semaphores: applications acquire a grant (a lock, leadership or a permit),
  write, and release the grant. Faults are injected while an application waits for a grant or holds one. A holder that has
  lost its grant still writes.

  A recipe is a map with the settings of jepsen.balsa.app.holder, and with these keys:
    :clients  the maximum number of applications
    :check    the checker
    :granted  a function from a server's URL to the keys of the current grants
    :entries  a function from a server's URL to everything that the recipe stores on the servers
    :read?    an optional function from an operation's value to whether it acquires for reading"
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.program :as program]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.recipes.exclusion :as exclusion]
            [jepsen.balsa.recipes.faults :as faults]
            [jepsen.balsa.recipes.host :as host])
  (:import (clojure.lang ExceptionInfo)
           (java.lang AutoCloseable)))

(def ^:private poll-ms 200)
(def ^:private long-wait-ms 60000)

(def ^:private outage-wait-ms
  "How long a holder waits for an outage to begin. The nemesis starts none while the other clients are blocked for long."
  6000)

(def ^:private brief-faults
  "The application faults that are added to randomly chosen operations; see jepsen.balsa.recipes.faults."
  [[:waiting :interrupt] [:waiting :close] [:holding :interrupt]])

(def ^:private slow-faults
  "The application faults that can block the other clients until a lease expires. They are therefore injected one at a time."
  [[:holding :outage] [:holding :pause] [:holding :cut] [:holding :close]])

(def ^:private later-faults
  "The faults that are injected after those in slow-faults, if the run is long enough."
  [[:waiting :pause] [:holding :kill] [:waiting :drop] [:holding :drop] [:waiting :cut]])

(defn- poll!
  "Polls f until its result satisfies done?, or until exclusion/expiry-ms has elapsed, and returns the last result. Time
  spent on failed calls does not count towards that limit, because leases may not expire while the cluster is unavailable. If
  f throws an ex-info, retries the call. Once long-wait-ms has elapsed in total, rethrows the exception instead."
  [f done?]
  (let [end (+ (System/currentTimeMillis) long-wait-ms)]
    (loop [left exclusion/expiry-ms]
      (let [result (try
                     (f)
                     (catch ExceptionInfo failure
                       (when (< end (System/currentTimeMillis))
                         (throw failure))))]
        (if (and result (or (done? result) (neg? left)))
          result
          (do (Thread/sleep (long poll-ms))
              (recur (if result (- left poll-ms) left))))))))

(defn- with-stalls
  "Calls f, and returns its result with :stalled added. :stalled estimates, in nanoseconds, how long the cluster was
  unavailable during the call. For the estimate, a second thread polls the application's server. Any time that the polling
  thread loses to slow or failed requests, or to waiting for the CPU, counts as stalled."
  [{:keys [granted]} {:keys [server]} f]
  (let [start (history/now)
        done (promise)
        served-ms (future (loop [ms 0]
                            (if (deref done poll-ms false)
                              ms
                              (recur (if (:error (client/with-errors nil (granted server))) ms (+ ms (long poll-ms)))))))
        result (try (f) (finally (deliver done true)))]
    (assoc result :stalled (max 0 (- (history/now) start (* 1000000 @served-ms))))))

(defn- take!
  "Tells the application to acquire a grant. Injects a [:waiting …] fault, if the operation has one. Returns the
  application's response, with the times of the request (:asked) and the response (:got) added."
  [{:keys [ttl-ms read?]} host app
   {:keys [wait-ms after-ms last?], [stage kind] :fault, :or {wait-ms 15000, after-ms 20}, :as value}]
  (let [asked (history/now)
        wait-ms (if last? long-wait-ms wait-ms)
        kind (when (= :waiting stage) kind)]
    (program/tell! app [:take {:wait-ms wait-ms, :fault (#{:interrupt :close} kind), :after-ms after-ms
                               :read? (and read? (read? value))}])
    (when (#{:kill :pause :cut :drop} kind)
      (Thread/sleep (long after-ms))
      (if (= :kill kind)
        (host/kill! host)
        (host/isolated host kind #(Thread/sleep (long (* 3/2 ttl-ms))))))
    (assoc (program/answer! app) :asked asked :got (history/now))))

(defn- start-write!
  "Tells the application to write with its grant. Returns a Clojure delay. Dereferencing the delay waits for the write's
  result."
  [app]
  (let [asked (history/now)]
    (program/tell! app [:write])
    (delay (assoc (program/answer! app) :asked asked :answered (history/now)))))

(defn- late-write!
  "Pauses or disconnects the holder until its grant has expired, or until poll! times out. Sends the write command before
  resuming or reconnecting the holder, so that the holder has had no chance to contact a server. Returns the result of the
  write."
  [{:keys [granted]} {:keys [server] :as host} app kind key]
  @(host/isolated host kind
                  (fn []
                    (client/with-errors nil (poll! #(granted server) #(not-any? #{key} %)))
                    (Thread/sleep (long poll-ms))
                    (let [write (start-write! app)]
                      (Thread/sleep (long poll-ms))
                      write))))

(defn- writes-through-outage!
  "Tells the holder to write repeatedly, until it reports its grant as lost or outage-wait-ms has elapsed. After a loss, the
  holder continues until the servers have responded for about a TTL. They keep its lease through an outage, so that is when a
  client could wrongly resume it. Returns the results of the writes."
  [{:keys [ttl-ms]} app]
  (let [begin (history/now)]
    (loop [writes [@(start-write! app)]]
      (let [after-loss (drop-while :alive? writes)
            asked-ms (quot (- (:asked (peek writes)) begin) 1000000)]
        (if (if (seq after-loss)
              (or (<= ttl-ms (* poll-ms (count (filter #(= :ok (:type %)) after-loss)))) (< long-wait-ms asked-ms))
              (< outage-wait-ms asked-ms))
          writes
          (do (Thread/sleep (long poll-ms))
              (recur (conj writes @(start-write! app)))))))))

(defn- use!
  "Tells the holder to write twice and then release its grant. Injects a [:holding …] fault, if the operation has one; a
  killed holder stops after the first write, and one that waits for an outage writes more often. Returns the grant with its
  :writes and release time (:gave)."
  [recipe host app {:keys [key closed?] :as grant} {:keys [work-ms], [stage kind] :fault}]
  (let [kind (when (= :holding stage) kind)
        stay? (contains? #{:pause :cut :drop :outage} kind)
        before @(start-write! app)
        during (when (= :outage kind) (writes-through-outage! recipe app))
        after (case kind
                :kill (do (host/kill! host) nil)
                :close (do (program/ask! app [:close]) @(start-write! app))
                (:pause :cut :drop) (late-write! recipe host app kind key)
                (do (Thread/sleep (long (or work-ms 0))) @(start-write! app)))
        gave (history/now)
        released (when after (program/ask! app [:release {:interrupt? (= :interrupt kind), :stay? stay?}]))
        later (->> [after (some-> (:last-write released) (assoc :asked gave :answered (history/now)))]
                   (remove nil?)
                   (concat during))]
    (assoc grant
           :gave gave
           :stay? stay?
           :unreported-loss? (:unreported-loss? released)
           :writes (into [(assoc before :closed? closed?)] (map #(assoc % :closed? (or closed? (= :close kind)))) later))))

(defn- hold!
  "Acquires, uses and releases a grant. Returns the completed operation. If the application was paused or disconnected while
  holding the grant, or has waited for an outage, it then tries to acquire a second grant. That attempt is recorded as
  :again. In an election, the holder remains a candidate between the two grants."
  [recipe host {{:keys [begin-ms last?] :as value} :value, :as op}]
  (Thread/sleep (long (or begin-ms 0)))
  (let [app (host/program! host)
        acquire! #(take! recipe host app value)
        grant (merge op (if last? (with-stalls recipe host acquire!) (acquire!)))
        done (if (= :ok (:type grant)) (use! recipe host app grant value) grant)]
    (cond-> (dissoc done :stay?)
      (:stay? done) (assoc :again (hold! recipe host {})))))

(defrecord HoldingClient [recipe schedule host]
  client/Client
  (open! [client test node]
    (let [settings (select-keys recipe [:recipe :resource :permits :ttl-ms])]
      (assoc client :host (host/open! test node "jepsen.balsa.app.holder" settings))))

  (invoke! [_ _test {:keys [f value] :as op}]
    (case f
      :hold (if (:replaceable? value)
              (faults/with-next schedule op #(hold! recipe host %))
              (hold! recipe host op))
      :look (assoc op :type :ok :value (if (= :none value)
                                         (poll! #((:entries recipe) (:server host)) empty?)
                                         ((:granted recipe) (:server host))))))

  AutoCloseable
  (close [_]
    (host/close! host)))

(defn effective?
  "Returns whether the operation's fault had its intended effect."
  [{:keys [type error writes again], {[stage kind] :fault} :value}]
  (case stage
    :waiting (case kind
               :interrupt (= :interrupted error)
               :close (= :closed error)
               :kill (= :killed error)
               (= :ok type))
    :holding (and (:alive? (first writes))
                  (case kind
                    :pause (and (some exclusion/rejected? writes) (= :ok (:type again)))
                    (:cut :drop :outage) (and (not-every? :alive? writes) (= :ok (:type again)))
                    true))))

(defn- generator
  "Generates acquisitions and, less often, reads of the current grants. Some acquisitions have a short timeout, or a fault
  from brief-faults. If the servers lose their quorum, most waiters outlast that outage, so that they resume their leases."
  [test _ctx]
  (if (zero? (random/below 3))
    {:f :look, :value nil}
    {:f :hold
     :value {:replaceable? true
             :wait-ms (random/one-of (into [0 30 5000] (repeat 3 (if (:quorum (:faults test)) 30000 5000))))
             :work-ms (random/one-of [0 0 20 100])
             :fault (when (zero? (random/below 3)) (random/one-of brief-faults))
             :after-ms (random/one-of [0 2 10 40])}}))

(defn- final-phases
  "Returns the final phases, which run on a healthy cluster. First, the waiters are interrupted or time out, and the holders
  release their grants. Afterwards, the recipe must have no :entries left on the servers. Then the holders and all waiters
  but one are killed, a second apart, and the surviving waiter must acquire a grant. Finally, every client must acquire and
  release a grant, and again no :entries may be left."
  [{:keys [permits]} clients]
  (let [holds (fn [values] (for [value (take clients values)] {:f :hold, :value (assoc value :final? true)}))
        nothing-left (repeat clients {:f :look, :value :none})
        kills (concat (repeat permits [:holding :kill]) (repeat (- clients permits 1) [:waiting :kill]) [nil])]
    [(holds (concat (repeat permits {:work-ms 1200, :fault [:holding :interrupt], :wait-ms 5000})
                    (cycle [{:begin-ms 300, :fault [:waiting :interrupt], :after-ms 500} {:begin-ms 300, :wait-ms 500}])))
     nothing-left
     (holds (map-indexed (fn [i fault] {:last? true, :begin-ms (* i 1000), :after-ms 1000, :fault fault}) kills))
     (holds (repeat {:last? true}))
     nothing-left]))

(defn workload
  "Returns the workload for a recipe map; see the namespace's docstring. The number of clients is limited, because each
  client is a separate process."
  [{:keys [check] :as recipe} opts]
  (let [clients (min (:clients recipe) (:concurrency opts))
        schedule (faults/schedule (faults/possible opts (concat slow-faults later-faults)) effective?)
        check (checker/compose {(:recipe recipe) check
                                :client-faults (faults/checker (concat brief-faults slow-faults) effective?)})]
    {:client (->HoldingClient recipe schedule nil)
     :concurrency clients
     :more-time (:more-time opts faults/more-time-s)
     :generator generator
     :enough check
     :early-checker check
     :checker check
     :final-phases (final-phases recipe clients)}))
