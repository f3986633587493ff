(ns jepsen.balsa.read-write-lock-test
  "Tests the read-write lock checker on small histories."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.read-write-lock :as read-write-lock]))

(defn- writer
  "Returns the operation of a writer that held the lock between two times, and wrote at these revisions. A nil revision
  stands for a write that was rejected because the lock was lost."
  [token [got gave] & revisions]
  [:ok :hold {} {:key token, :asked got, :got got, :gave gave
                 :writes (for [revision revisions]
                           {:type :ok, :asked gave, :answered gave, :alive? (some? revision), :revision revision})}])

(defn- reader
  "Like `writer`, but for a reader that registered at this revision."
  [revision & more]
  (apply writer (format "rwlocks/index/%020d" revision) more))

(def ^:private sharing [(reader 1 [0 5] 3 nil) (reader 2 [1 6] 4)])

(deftest verdicts
  (are [found ops] (= found (let [verdict (read-write-lock/check-read-write-lock {} (apply in-turn ops))]
                              (or (:valid? verdict) (set (filter #(vector? (verdict %)) (keys verdict))))))
    :unknown sharing
    :unknown [(reader 1 [0 5] 3 nil) (writer 5 [7 8] 6)]
    true (conj sharing (writer 5 [7 8] 6))
    ;; Valid: the writer received its token while the reader still held the lock, but wrote only afterwards.
    true (conj sharing (reader 10 [10 12] 12) (writer 11 [13 14] 13))

    #{:writer-not-alone} (conj sharing (writer 5 [4 8] 6))
    #{:writer-not-alone} (conj sharing (writer 5 [7 10] 6) (writer 7 [8 9] 8))
    #{:writer-effects-overlap} (conj sharing (reader 10 [10 12] 13) (writer 11 [13 14] 12))
    #{:writer-effects-overlap} (conj sharing (writer 10 [10 12] 11 13) (reader 12 [13 14] 14))
    #{:late-writes :token-decreased} (conj sharing (writer 11 [10 12] 12) (writer 10 [13 14] 13))))
