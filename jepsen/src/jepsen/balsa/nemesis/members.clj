(ns jepsen.balsa.nemesis.members
  "Faults that change who belongs to the cluster: a server is removed and comes back with nothing, or loses its disk."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]))

(defn- member
  "What the cluster says of a node, or nil."
  [test node]
  (first (filter #(= node (:id %)) (db/members test))))

(defn- whole?
  "Whether every node votes and has all that the leader has: only then may one lose its disk."
  [test]
  (let [members (db/members test)]
    (and (= (count members) (count (:nodes test)))
         (every? #(and (= "voter" (:role %)) (= 0 (:lag % 0))) members))))

(defn- becomes-whole?
  "Whether the cluster is whole at some moment of the next second. Under load, a follower is usually an entry behind."
  [test]
  (let [end (+ (System/nanoTime) 1000000000)]
    (loop []
      (or (whole? test)
          (and (< (System/nanoTime) end)
               (do (Thread/sleep 20) (recur)))))))

(defn- await-voter
  "Waits until the node votes with another disk than this one; the proof."
  [test node old-disk]
  (db/await! test (str node " votes again")
             #(let [{:keys [role dataDirectoryId]} (member test node)]
                (when (and (= "voter" role) dataDirectoryId (not= old-disk dataDirectoryId))
                  {node :votes-again}))))

(defn- lose-disk!
  "Kills the node and deletes its data."
  [test node]
  (db/kill! test node)
  (db/delete! (launch/data-dir test node)))

(defmethod nemesis/invoke! :remove-member [test op]
  (let [node (random/one-of (:nodes test))
        disk (:dataDirectoryId (member test node))]
    (if (and (becomes-whole? test) (db/remove-member! test node))
      (do (lose-disk! test node)
          (swap! (get-in test [:db :away]) assoc :removed [node disk])
          (assoc op :value node))
      (assoc op :value :refused))))

(defmethod nemesis/invoke! :add-member [test op]
  (if-let [[node disk] (:removed @(get-in test [:db :away]))]
    (do (db/join! test node)
        (swap! (get-in test [:db :away]) dissoc :removed)
        (assoc op :value node :await #(do (db/add-member! test node)
                                          (await-voter test node disk))))
    op))

(defmethod nemesis/invoke! :wipe-disk [test op]
  (let [node (random/one-of (:nodes test))
        disk (:dataDirectoryId (member test node))]
    (if (and disk (becomes-whole? test))
      (do (lose-disk! test node)
          (swap! (get-in test [:db :away]) assoc :wiped [node disk])
          (assoc op :value node))
      (assoc op :value :refused))))

(defmethod nemesis/invoke! :refill-disk [test op]
  (if-let [[node disk] (:wiped @(get-in test [:db :away]))]
    (do (db/start! test node)
        (swap! (get-in test [:db :away]) dissoc :wiped)
        (assoc op :value node :await #(await-voter test node disk)))
    op))
