(ns jepsen.balsa.nemesis.members
  "Membership faults: a server is removed and rejoins without data, or loses its disk."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.random :as random]))

(defn- member
  "Returns the node's entry in the leader's member list, or nil."
  [test node]
  (first (filter #(= node (:id %)) (db/members test))))

(defn current?
  "Returns whether every node is a voter and has replicated the log up to this index."
  [test index]
  (let [members (db/members test)]
    (and (= (count members) (count (:nodes test)))
         (every? #(and (= "voter" (:role %)) (<= index (:matchIndex % 0))) members))))

(defn becomes-whole?
  "Waits up to 15 s until every node is a voter and has caught up with the leader's current log, and returns whether that
  happened. Only in that state can a node safely lose its disk. The wait lets a recently started server catch up. Returns nil
  immediately if there is no leader, or if a node is being replaced or repaired."
  [test]
  (when-let [index (when-not @(get-in test [:db :replacing?]) (:lastLogIndex (db/leader-status test)))]
    (let [end (+ (System/nanoTime) 15000000000)]
      (loop []
        (or (current? test index)
            (and (< (System/nanoTime) end)
                 (do (Thread/sleep 100) (recur))))))))

(defn- await-voter
  "Waits until the node is a voter again and its data directory ID differs from `old-disk`. Then clears :replacing?. Returns
  the fault's :proof. While waiting, calls absent! whenever the node is missing from the member list."
  [test node old-disk absent!]
  (db/await! test (str node " votes again")
             #(let [{:keys [role dataDirectoryId]} (member test node)]
                (when-not role
                  (absent!))
                (when (and (= "voter" role) dataDirectoryId (not= old-disk dataDirectoryId))
                  (reset! (get-in test [:db :replacing?]) false)
                  {node :votes-again}))))

(defn- removed?
  "Returns whether the node's removal is known to be committed. This is the case if the leader no longer lists the node as a
  member, and then commits all entries in its log while the term stays the same."
  [test node]
  (let [{:keys [term]} (db/leader-status test)
        members (db/members test)]
    (and term (seq members) (not-any? #(= node (:id %)) members)
         (let [before (db/leader-status test)
               _ (Thread/sleep 500)
               after (db/leader-status test)]
           (and (= term (:term before) (:term after))
                (<= (:lastLogIndex before) (:commitIndex after)))))))

(defn- lose-disk!
  "Kills the node and deletes its data."
  [test node]
  (db/kill! test node)
  (db/delete! (launch/data-dir test node))
  (db/sync! test node))

(defn- begin-replacement!
  "Marks the node as :away, so that no other fault restarts the node. Also sets :replacing?, so that no other node loses its
  disk until this node is a voter again."
  [{:keys [db]} reason node disk]
  (reset! (:replacing? db) true)
  (swap! (:away db) assoc reason [node disk]))

(defn- remove!
  "Removes the node and deletes its data. Retries, because another fault can leave the outcome of a request unknown."
  [{:keys [db] :as test} node]
  (db/await! test (str node " is removed") #(or (db/remove-member! test node) (removed? test node)))
  (locking db (lose-disk! test node))
  nil)

(defmethod nemesis/invoke! :remove-member [test op]
  (let [node (random/one-of (:nodes test))
        disk (:dataDirectoryId (member test node))]
    (if (and disk (becomes-whole? test))
      (do (begin-replacement! test :removed node disk)
          (assoc op :value node :await #(remove! test node)))
      (assoc op :value :refused))))

(defmethod nemesis/invoke! :add-member [test op]
  (if-let [[node disk] (:removed @(get-in test [:db :away]))]
    (do (db/join! test node)
        (swap! (get-in test [:db :away]) dissoc :removed)
        (assoc op :value node :await (fn [] (await-voter test node disk #(db/add-member! test node)))))
    op))

(defmethod nemesis/invoke! :wipe-disk [test op]
  (let [node (random/one-of (:nodes test))
        disk (:dataDirectoryId (member test node))]
    (if (and disk (becomes-whole? test))
      (do (lose-disk! test node)
          (begin-replacement! test :wiped node disk)
          (assoc op :value node))
      (assoc op :value :refused))))

(defmethod nemesis/invoke! :refill-disk [test op]
  (if-let [[node disk] (:wiped @(get-in test [:db :away]))]
    (do (db/start! test node)
        (swap! (get-in test [:db :away]) dissoc :wiped)
        (assoc op :value node :await #(await-voter test node disk (constantly nil))))
    op))
