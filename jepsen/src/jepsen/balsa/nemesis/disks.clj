(ns jepsen.balsa.nemesis.disks
  "Faults that delay or block the flushes of servers."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]))

(def ^:private delays-ms
  "The flush delays. All exceed 100 ms. At that threshold, Balsa reports a server as slow even if the other servers are
  equally slow."
  [400 250 150])

(def ^:private proof-attempts 40)

(defn- targets
  "Returns the nodes whose disks to impair. A long fault, marked :lasting by jepsen.balsa.schedule, affects one node: the
  leader if :lasting is even, and otherwise a random follower. Any other fault affects either all nodes or the nodes that
  nemesis/targets picks."
  [{:keys [nodes] :as test} {:keys [lasting]}]
  (if lasting
    (let [leader (or (db/leader-soon test) (first nodes))
          followers (seq (remove #{leader} nodes))]
      [(if (and followers (odd? lasting)) (random/one-of followers) leader)])
    (random/one-of [nodes (nemesis/targets test nil)])))

(defn- await-blocked-flush
  "Waits up to about two seconds until one of the nodes is blocked in a flush. Returns {node :flush-blocked} as the fault's
  :proof, or nil on timeout."
  [test nodes]
  (some #(when (flushes/blocked? (.pid (db/process test %))) {% :flush-blocked})
        (take proof-attempts (cycle nodes))))

(defn- heal!
  "Restores the disks that are affected by the operation's fault."
  [test op]
  (doseq [[node fault] (flushes/impaired test) :when (= fault (:fault op))]
    (flushes/heal! test node))
  op)

(defmethod nemesis/invoke! :slow-down-disks [test {:keys [lasting] :as op}]
  (let [nodes (targets test op)
        millis (if lasting (nth (cycle delays-ms) lasting) (random/one-of delays-ms))]
    (run! #(flushes/delay! test % millis) nodes)
    (assoc op :value [(str millis " ms") nodes] :await #(await-blocked-flush test nodes))))

(defmethod nemesis/invoke! :hang-disks [test op]
  (let [nodes (targets test op)]
    (run! #(flushes/hang! test %) nodes)
    (assoc op :value nodes :await #(await-blocked-flush test nodes))))

(defmethod nemesis/invoke! :speed-up-disks [test op]
  (heal! test op))

(defmethod nemesis/invoke! :release-disks [test op]
  (heal! test op))
