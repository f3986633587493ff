(ns jepsen.balsa.nemesis
  "Injects faults. Each fault is started by a nemesis operation, and usually ended by a second operation. These operations
  are also called steps. For example:

    {:process :nemesis, :type :info, :fault :kill, :f :kill, :value [\"n2\"], :done? true, :proof {\"n2\" :dead}}

  :proof is the evidence that the fault took effect. If a kind of fault never has a :proof, the run is inconclusive."
  (:require [clojure.string :as str]
            [jepsen.balsa.clock :as clock]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.net :as net]
            [jepsen.balsa.net.balancer :as balancer]
            [jepsen.balsa.random :as random]
            [jepsen.balsa.signals :as signals])
  (:import (java.io IOException)
           (java.nio.file Files Path)))

(def faults
  "Maps each fault to its starting operation and, if there is one, its ending operation. Some of these operations are
  implemented in jepsen.balsa.nemesis.*."
  {:kill [:kill :start]
   :kill-all [:kill-all :start]
   :quorum [:kill-majority :start]
   :pause [:pause :resume]
   :stale-leader [:pause-leader :resume-leader]
   :partition [:start-partition :stop-partition]
   :brief-cuts [:cut-followers-briefly]
   :slow [:slow-links :fast-links]
   :slow-disk [:slow-down-disks :speed-up-disks]
   :hung-disk [:hang-disks :release-disks]
   :restart [:rolling-restart]
   :transfer [:transfer-leadership]
   :clock [:turn-clocks :correct-clocks]
   :power [:cut-power :start]
   :power-held [:cut-power-of-held-disks :start]
   :damage [:damage-files :repair-files]
   :lag [:restart-lagging-first]
   :snapshot [:leave-behind :catch-up]
   :member [:remove-member :add-member]
   :wipe [:wipe-disk :refill-disk]
   :backup [:take-backup]
   :compact [:compact-history]
   :lost-responses [:lose-responses :deliver-responses]})

(def background
  "The faults that leave the servers healthy, and so may overlap with any number of other faults."
  #{:backup :compact :lost-responses})

(defn targets
  "Picks the target nodes of a fault at random: the leader, a minority, a majority or any one node. With :at-leader?, always
  picks the leader, or a random node if there is no leader. Omits nodes that are not running."
  [{:keys [nodes] :as test} {:keys [at-leader?]}]
  (let [majority (inc (quot (count nodes) 2))
        order (random/shuffled nodes)]
    (filterv #(db/alive? test %)
             (case (if at-leader? :leader (random/one-of [:leader :leader :minority :majority :one]))
               :leader [(or (db/leader test) (first order))]
               :minority (take (max 1 (- (count nodes) majority)) order)
               :majority (take majority order)
               :one [(first order)]))))

(defn- net-of
  "Returns the network of the test's servers."
  [test]
  (get-in test [:db :net]))

(defn stopped?
  "Returns whether the process is stopped by SIGSTOP. Avoids slurp, which cannot read /proc on some systems."
  [pid]
  (try
    (let [stat (Files/readString (Path/of "/proc" (into-array String [(str pid) "stat"])))]
      (str/starts-with? (subs stat (+ 2 (str/last-index-of stat ")"))) "T"))
    (catch IOException _exited false)))

(defn stops?
  "Returns whether the process stops within 10 s. SIGSTOP takes effect only when the kernel next schedules the process."
  [pid]
  (let [deadline (+ (System/nanoTime) 10000000000)]
    (loop []
      (cond (stopped? pid) true
            (> (System/nanoTime) deadline) false
            :else (do (Thread/sleep 10) (recur))))))

(defn- more
  "Stores `counted` as the current value of the traffic counter named `kind`. Returns the increase since the previous call
  for that counter."
  [test kind counted]
  (let [[before] (swap-vals! (get-in test [:db :counted]) assoc kind counted)]
    (- counted (kind before 0))))

(defn- newly-held-back
  "Returns how often the network has blocked traffic since the previous call."
  [test]
  (more test :held-back (net/held-back (net-of test))))

(defn- proofs
  "Returns the :proof of a fault: a map from node to `proof`. Includes a node only if (shown? node) is true."
  [proof shown? nodes]
  (zipmap (filter shown? nodes) (repeat proof)))

(defmulti invoke!
  "Performs a nemesis operation on the cluster, and returns the operation. Depending on the step, the result has details as
  :value, a :proof, or an :await function that waits for the proof."
  (fn [_test op] (:f op)))

(defn- kill!
  "Kills these nodes, and returns the operation with the nodes as :value. The operation's :proof maps a node to :dead if the
  kill is confirmed."
  [test op nodes]
  (run! #(db/kill! test %) nodes)
  (assoc op :value nodes :proof (proofs :dead #(not (db/alive? test %)) nodes)))

(defmethod invoke! :kill [test op]
  (kill! test op (targets test op)))

(defmethod invoke! :kill-all [test op]
  (kill! test op (:nodes test)))

(def ^:private no-quorum-ms
  "The minimum time for which a majority stays down. It exceeds the etcd port's timeout for finding a leader, so that
  requests on that port fail."
  8000)

(defmethod invoke! :kill-majority [{:keys [nodes] :as test} op]
  (let [{:keys [proof] :as done} (kill! test op (vec (take (inc (quot (count nodes) 2)) (random/shuffled nodes))))]
    (assoc done :await #(do (Thread/sleep (long no-quorum-ms)) proof))))

(defmethod invoke! :start [test op]
  (run! #(db/start! test %) (remove (db/away test) (:nodes test)))
  op)

(defmethod invoke! :pause [test op]
  (let [nodes (filterv #(signals/pause! (db/process test %)) (targets test op))]
    (assoc op :value nodes :proof (proofs :stopped #(stops? (.pid (db/process test %))) nodes))))

(defmethod invoke! :resume [test op]
  (run! #(signals/resume! (db/process test %)) (filter #(db/alive? test %) (:nodes test)))
  op)

(defmethod invoke! :pause-leader [{:keys [nodes] :as test} op]
  (let [paused (filterv #(and % (signals/pause! (db/process test %))) [(db/leader test)])]
    (doseq [leader paused, other (remove #{leader} nodes)]
      (net/cut! (net-of test) other leader))
    (assoc op :value paused :proof (proofs :stopped #(stops? (.pid (db/process test %))) paused))))

;; Delays healing the network, so that the former leader handles its queued requests before learning of a successor.
(defmethod invoke! :resume-leader [test op]
  (invoke! test {:f :resume})
  (Thread/sleep 300)
  (net/heal! (net-of test))
  op)

(defmethod invoke! :rolling-restart [test {:keys [nodes] :as op}]
  (let [exits (into {} (for [node (or nodes (:nodes test)) :when (db/alive? test node)]
                         (let [exit (db/terminate! test node)]
                           (db/start! test node)
                           (db/status-soon test node) ; Otherwise, on a slow machine, all servers would be starting at once.
                           (db/leader-soon test)
                           [node (str "exit code " exit)])))]
    (assoc op :value (vec (keys exits)) :proof exits)))

(defmethod invoke! :transfer-leadership [test op]
  (let [before (db/leader test)
        after (db/transfer-leadership! test)]
    (assoc op :value [before after] :proof (when (and after (not= before after)) {after :leads}))))

(defmethod invoke! :start-partition [test op]
  (let [leader (or (db/leader test) (random/one-of (:nodes test)))
        [shape cuts] (if (:at-leader? op)
                       [:leader-alone (net/isolate leader (:nodes test))]
                       (net/partition-of test leader))]
    (newly-held-back test) ; Resets the count, so that traffic blocked by earlier faults is not taken as proof.
    (doseq [[from to] cuts]
      (net/cut! (net-of test) from to))
    (assoc op :value [shape (vec (sort cuts))])))

(defmethod invoke! :stop-partition [test op]
  (let [held (newly-held-back test)]
    (net/heal! (net-of test))
    (assoc op :proof (when (pos? held) {:held-back held}))))

(def ^:private brief-cuts-per-step 10)

;; Blocks only the traffic towards a follower. The follower's requests still reach the leader, but the leader's responses are
;; delayed.
(defmethod invoke! :cut-followers-briefly [{:keys [nodes] :as test} op]
  (let [followers (random/shuffled (remove (hash-set (db/leader test)) nodes))]
    (newly-held-back test)
    (doseq [follower (take brief-cuts-per-step (cycle followers))]
      (run! #(net/cut! (net-of test) % follower) (remove #{follower} nodes))
      (Thread/sleep (long (random/between 50 400)))
      (net/heal! (net-of test))
      (Thread/sleep 50))
    (merge op {:value followers} (select-keys (invoke! test {:f :stop-partition}) [:proof]))))

(defmethod invoke! :slow-links [test op]
  (let [millis (random/one-of [5 20 50 100])]
    (net/delay! (net-of test) millis)
    (assoc op :value (str millis " ms"))))

(defmethod invoke! :fast-links [test op]
  (let [delayed (more test :delayed (net/delayed (net-of test)))]
    (net/delay! (net-of test) 0)
    (assoc op :proof (when (pos? delayed) {:delayed delayed}))))

(defmethod invoke! :turn-clocks [test op]
  (let [offset (str (random/one-of "+-") (random/one-of [10 60 3600 1000000]))
        nodes (targets test nil)]
    (run! #(clock/turn! test % offset) nodes)
    (assoc op :value [offset nodes])))

(defmethod invoke! :correct-clocks [test {:keys [nodes] :as op}]
  (let [off (into {} (for [node (or nodes (:nodes test))
                           :let [seconds (clock/seconds-off (db/url test node))]
                           :when (and seconds (< 3 (abs seconds)))]
                       [node (str seconds " s")]))]
    (run! #(clock/turn! test % clock/right) (:nodes test))
    (assoc op :proof off)))

(def ^:private lost-share 1/20)

(defmethod invoke! :lose-responses [{:keys [relays]} op]
  (run! #(balancer/lose-responses! % lost-share) (vals relays))
  op)

(defmethod invoke! :deliver-responses [{:keys [relays] :as test} op]
  (let [lost (more test :lost (reduce + (map #(balancer/lose-responses! % 0) (vals relays))))]
    (assoc op :value (str lost " lost") :proof (when (pos? lost) {:lost lost}))))
