(ns jepsen.balsa.nemesis.damage
  "Picks a minority of the servers, and corrupts one file on each. A server that detects the corruption must quarantine its
  store and catch up from its peers. This fault never applies :bits-flipped or :pages-zeroed to log/tail or to LMDB's meta
  pages. Such corruption looks like a torn write after a crash, so Balsa is not guaranteed to detect it."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.nemesis.members :as members]
            [jepsen.balsa.random :as random])
  (:import (clojure.lang ExceptionInfo)
           (java.io File RandomAccessFile)))

(def ^:private page-bytes 4096)
(def ^:private meta-pages 2)

(def ^:private damages
  (concat (for [file ["log/data.mdb" "state/data.mdb" "log/tail"], kind [:deleted :emptied :truncated]] [file kind])
          (for [file ["log/data.mdb" "state/data.mdb"], kind [:bits-flipped :pages-zeroed], _ (range 2)] [file kind])))

(defn- some-pages
  "Returns the offsets of a random quarter of a file's pages, excluding the meta pages. Many pages are unused, so corrupting
  a single page would often have no effect."
  [length]
  (let [pages (range (* meta-pages page-bytes) length page-bytes)]
    (take (inc (quot (count pages) 4)) (random/shuffled pages))))

(defn damage!
  "Damages a file. The kind is :deleted, :emptied, :truncated (to half its length), :pages-zeroed or :bits-flipped."
  [^File file kind]
  (if (= :deleted kind)
    (io/delete-file file)
    (with-open [content (RandomAccessFile. file "rw")]
      (case kind
        :emptied (.setLength content 0)
        :truncated (.setLength content (quot (.length content) 2))
        :pages-zeroed (doseq [page (some-pages (.length content))]
                        (.seek content page)
                        (.write content (byte-array page-bytes)))
        :bits-flipped (doseq [page (some-pages (.length content))
                              :let [at (+ page (random/below page-bytes))
                                    old (do (.seek content at) (.read content))]]
                        (.seek content at)
                        (.write content (int (bit-flip old (random/below 8)))))))))

(defn- quarantined
  "Returns the node's quarantine directories. Each holds a corrupt store."
  [test node]
  (filter #(str/starts-with? (File/.getName %) "set-aside-") (.listFiles (launch/data-dir test node))))

(defn- index-of-new-write
  "Writes a key, and returns the leader's last log index after that write, or nil on failure. The write is newer than the
  damage, so a damaged server that reaches this index has caught up since its restart."
  [test]
  (when-let [leader (db/leader test)]
    (try
      (kv/put! (db/url test leader) "operator/repair" "")
      (:lastLogIndex (db/status test leader))
      (catch ExceptionInfo _ nil))))

(defn- await-repair
  "Waits until all servers have caught up, and deletes the quarantined stores as an operator would. Returns the fault's
  :proof as a map keyed by node. A node is included only if it quarantined a store."
  [{:keys [db] :as test} nodes]
  (run! #(db/status-soon test %) nodes)
  (let [index (db/await! test "a write" #(index-of-new-write test))]
    (db/await! test (str (str/join ", " nodes) " caught up") #(members/current? test index)))
  (locking db
    (let [repaired (filterv #(seq (quarantined test %)) nodes)]
      (run! db/delete! (mapcat #(quarantined test %) nodes))
      (run! #(db/sync! test %) nodes)
      (crashes/expect-corruption! test #{})
      (swap! (:away db) dissoc :repairing)
      (reset! (:replacing? db) false)
      (zipmap repaired (repeat :quarantined-and-refilled)))))

(defmethod nemesis/invoke! :damage-files [{:keys [db nodes] :as test} op]
  (if (members/becomes-whole? test)
    (let [victims (take (random/between 1 (quot (dec (count nodes)) 2)) (random/shuffled nodes))
          chosen (mapv #(into [%] (random/one-of damages)) victims)]
      (reset! (:replacing? db) true)
      (run! #(db/kill! test %) victims)
      (doseq [[node file kind] chosen]
        (damage! (io/file (launch/data-dir test node) file) kind)
        (db/sync! test node))
      (crashes/expect-corruption! test (set victims))
      (swap! (:away db) assoc :repairing [])
      (assoc op :value chosen))
    (assoc op :value :refused)))

(defmethod nemesis/invoke! :repair-files [{:keys [db] :as test} op]
  (if-let [nodes (seq @(:corrupt db))]
    (do (run! #(db/start! test %) (remove (db/away test) nodes))
        (assoc op :value (vec nodes) :await #(await-repair test nodes)))
    op))
