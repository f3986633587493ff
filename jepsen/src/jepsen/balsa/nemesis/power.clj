(ns jepsen.balsa.nemesis.power
  "Power cuts, in which disks lose all unflushed data. Implements the faults :power and :power-held. :power-held also blocks
  some disks' flushes before the cut. Even-numbered rounds (repetitions) of either fault affect all servers, and odd-numbered
  rounds affect a random subset."
  (:require [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.disk :as disk]
            [jepsen.balsa.flushes :as flushes]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]))

(def ^:private stall-ms
  "The flush delay that is applied before a disk is blocked. Slow flushes make a server switch to flushing on a background
  thread, so the server keeps running when a later flush blocks."
  60)

(defn- some-of
  "Returns a random, non-empty subset of the nodes."
  [nodes]
  (vec (sort (take (random/between 1 (count nodes)) (random/shuffled nodes)))))

(defn- cut!
  "Cuts the power to the nodes' disks, kills the servers, and restores the disks. Returns the nodes whose disks are confirmed
  to have failed."
  [test nodes]
  (let [disks (select-keys (:disks test) nodes)
        ;; Unlike in a real power cut, the servers keep running briefly after their disks fail, so their errors and exits are
        ;; ignored.
        dark (crashes/ignoring test nodes (fn []
                                            (swap! (get-in test [:db :down]) into nodes)
                                            (let [dark (disk/cut-power! disks)]
                                              (run! #(db/kill! test %) nodes)
                                              dark)))]
    (disk/restore-power! disks)
    dark))

(defmethod nemesis/invoke! :cut-power [{:keys [nodes] :as test} {:keys [round] :as op}]
  (let [victims (if (even? round) nodes (some-of nodes))]
    (assoc op :value victims :proof (zipmap (cut! test victims) (repeat :nothing-written)))))

(defn- hold!
  "Slows down the nodes' flushes, then blocks them, and lets the clients write for a moment. The flushes stay blocked.
  Returns the nodes that are waiting in a flush."
  [test nodes]
  (run! #(flushes/delay! test % stall-ms) nodes)
  (Thread/sleep (long (* 5 stall-ms)))
  (run! #(flushes/hang! test %) nodes)
  (Thread/sleep (long (random/between 100 400)))
  (filterv #(flushes/blocked? (.pid (db/process test %))) nodes))

;; Even-numbered rounds test the worst case: the blocked disks belong to a majority that includes the leader, and that
;; majority restarts first. Its servers lose every write that they received while their disks were blocked, so the cluster
;; must not have acknowledged any of those writes.
(defmethod nemesis/invoke! :cut-power-of-held-disks [{:keys [nodes] :as test} {:keys [round] :as op}]
  (if-let [leader (db/leader-soon test)]
    (let [majority (vec (take (inc (quot (count nodes) 2)) (cons leader (random/shuffled (remove #{leader} nodes)))))
          held (if (even? round) majority (some-of nodes))
          victims (if (even? round) nodes (vec (distinct (concat [(first held)] (some-of nodes)))))
          blocked (hold! test held)
          dark (cut! test victims)]
      (run! #(flushes/heal! test %) held)
      (when (even? round)
        (run! #(db/start! test %) (remove (db/away test) held))
        (run! #(db/status-soon test %) (remove (db/away test) held))
        (db/leader-soon test))
      (assoc op :value [:held held :cut victims] :proof (zipmap (filter (set blocked) dark) (repeat :flush-lost))))
    (assoc op :value :refused)))
