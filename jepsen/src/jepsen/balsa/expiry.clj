(ns jepsen.balsa.expiry
  "The lease expiry workload. A client writes a key with a TTL, repeatedly renews the key's lease and reads the key, and then
  stops. Each key must survive for one TTL, minus a tolerance for clock drift. The TTL counts from the time at which the last
  acknowledged renewal was sent. Every key must expire eventually."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.random :as random]))

(def ^:private prefix "life/")
(def ^:private default-ttl-ms 1500)
(def ^:private renewals-max 8)
(def ^:private lag-ms
  "The time that the final check waits in addition to the TTL. The leader may expire leases late."
  3000)

(def ^:private drift-part
  "The tolerated clock drift, as a fraction of the TTL."
  1/10)

(defn- native-leases
  "Returns a map of lease functions for Balsa's native API. :put! writes a key with a new lease and returns the lease ID.
  :keep-alive! renews a lease. The etcd workloads replace native-leases by setting :leases in the test."
  [test node]
  (let [url (db/url test node)]
    {:put! (fn [key value ttl-ms] (:lease (kv/request! url "PUT" (str "/v1/kv/" key "?ttl=" ttl-ms "ms") {:body value})))
     :keep-alive! (fn [lease] (kv/request! url "POST" (str "/v1/leases/" lease "/keepalive") {}))}))

(defn- renew!
  "Tries to renew the lease, and then reads the key. Returns a map with :kept and :gone. :kept is the time at which the last
  acknowledged write or renewal was sent. :gone is the time of the read if the key was missing, and otherwise nil."
  [server {:keys [keep-alive!]} key lease kept]
  (let [sent (history/now)
        renewed (client/with-errors {} (keep-alive! lease) {:type :ok})
        kept (if (= :ok (:type renewed)) sent kept)
        seen (client/with-errors {} (kv/get server key))]
    {:kept kept, :gone (when (and (= :ok (:type seen)) (nil? (:found seen))) (history/now))}))

(defn- live!
  "Writes a key with a TTL, and renews the key's lease a random number of times. Stops early if the key is missing. Returns
  the completed operation with :kept and :gone; see renew!."
  [server leases ttl-ms {n :value, :as op}]
  (let [key (str prefix n)
        sent (history/now)
        lease ((:put! leases) key n ttl-ms)]
    (loop [renewals (random/below renewals-max), life {:kept sent}]
      (if (or (zero? renewals) (:gone life))
        (merge op life {:type :ok})
        (do (Thread/sleep (long (random/between 100 (quot ttl-ms 2))))
            (recur (dec renewals) (renew! server leases key lease (:kept life))))))))

(defrecord ExpiryClient [server leases]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node), :leases ((:leases test native-leases) test node)))

  (invoke! [_ {:keys [ttl-ms] :or {ttl-ms default-ttl-ms}} {:keys [f] :as op}]
    (case f
      :live (live! server leases ttl-ms op)
      :left (do (Thread/sleep (long (+ ttl-ms lag-ms)))
                (assoc op :type :ok :value (vec (keys (kv/scan server prefix))))))))

(defn check-lives
  "Checks that no key expired too soon after its last renewal, and that no key remains at the end."
  [{:keys [ttl-ms] :or {ttl-ms default-ttl-ms}} history]
  (let [{lives :live, looks :left} (group-by :f (filter #(= :ok (:type %)) (history/completions history)))
        least (* ttl-ms 1000000 (- 1 drift-part))
        early (filter (fn [{:keys [kept gone]}] (and gone (< gone (+ kept least)))) lives)
        left (distinct (mapcat :value looks))]
    (cond-> {:valid? (cond (or (seq early) (seq left)) false (and (seq lives) (seq looks)) true :else :unknown)
             :lived (count lives)
             :ended-while-renewed (count (filter :gone lives))}
      (seq early) (assoc :ended-early (vec (take 3 early)))
      (seq left) (assoc :never-ended (vec (take 3 left))))))

(defn workload
  "Returns the workload. In the final phase, each client waits long enough for all leases to expire, and then lists the
  remaining keys."
  [{:keys [concurrency]}]
  (let [n (atom 0)]
    {:client (->ExpiryClient nil nil)
     :generator (fn [_test _ctx] {:f :live, :value (swap! n inc)})
     :early-checker check-lives
     :checker (checker/compose {:lives check-lives})
     :final-generator (repeat (max 10 concurrency) {:f :left, :value nil})}))
