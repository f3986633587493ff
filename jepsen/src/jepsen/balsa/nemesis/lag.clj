(ns jepsen.balsa.nemesis.lag
  "A fault that tries to get a server elected although its log is outdated. A follower is killed and misses some writes. Then
  all other servers are killed, and the follower is restarted first. After their restart, the other servers no longer know
  which entries were committed since their last checkpoint. Those entries survive only if the other servers refuse to vote
  for a candidate whose log is outdated (Raft's election restriction)."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]))

(def ^:private lag-ms
  "How long the other servers accept writes without the follower. This time is short, so that a checkpoint rarely records
  those writes as committed; see the namespace's docstring."
  150)

(defmethod nemesis/invoke! :restart-lagging-first [{:keys [nodes] :as test} op]
  (if-let [leader (and (every? #(db/alive? test %) nodes) (db/leader test))]
    (let [node (random/one-of (remove #{leader} nodes))
          others (remove #{node} nodes)]
      (db/kill! test node)
      (Thread/sleep (long lag-ms))
      (let [committed (:commitIndex (db/status test leader))]
        (run! #(db/kill! test %) others)
        (db/start! test node)
        (let [last-index (:lastLogIndex (db/status-soon test node))]
          (run! #(db/start! test %) others)
          (assoc op :value node :proof (when (and committed last-index (< last-index committed))
                                         {node (str "lacks " (- committed last-index) " committed entries")})))))
    (assoc op :value :refused)))
