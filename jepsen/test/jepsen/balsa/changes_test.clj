(ns jepsen.balsa.changes-test
  "Tests the watch checker on small histories of writes and watcher steps."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.changes :as changes]
            [jepsen.balsa.histories :refer [in-turn]]))

(defn- put
  "Returns an acknowledged write, as an operation."
  [revision key value]
  [:ok :write [[key value]] {:calls [{:f :put, :type :ok, :key key, :value value, :start revision, :end revision,
                                      :revision revision, :mod-revision revision}]}])

(defn- txn
  "Returns an acknowledged transaction that writes several keys at one revision."
  [revision & pairs]
  [:ok :write (vec pairs) {:calls [{:f :txn, :type :ok, :succeeded true, :revision revision, :start revision, :end revision
                                    :then (for [[key value] pairs] {:put {:key key, :value value}})}]}])

(defn- told
  "Returns a :watch operation in which this watcher received these steps. The watcher selects the prefix `a` and the key
  `b`."
  [watcher & steps]
  [:ok :watch {:watcher watcher, :selectors ["prefix=a" "key=b"], :steps (vec steps)}])

(def ^:private writes
  "The writes of revisions 1 to 4."
  [(put 1 "a" "1") (put 2 "c" "2") (txn 3 ["a" "3"] ["b" "4"]) (put 4 "a" "5")])

(def ^:private at-1 [:state 1 {"a" [1 "1"]}])
(def ^:private at-3 [:changes 3 {"a" [3 "3"], "b" [3 "4"]}])
(def ^:private at-4 [:changes 4 {"a" [4 "5"]}])

(defn- why
  "Returns the first anomaly in these operations, or nil."
  [ops]
  (let [{:keys [wrong contradictions]} (changes/check {} (apply in-turn ops))
        {:keys [why]} (first wrong)]
    (cond
      contradictions :contradiction
      (vector? why) (first why)
      :else why)))

(deftest one-watcher
  (are [wrong steps] (= wrong (why (cons (apply told 0 [:anew] steps) writes)))
    nil [at-1 at-3 at-4 [:progress 9]]
    nil [at-1 [:progress 2] at-3]
    nil [at-1 [:compacted] [:state 3 {"a" [3 "3"], "b" [3 "4"]}] at-4]
    nil [[:progress 3] at-4]
    :missed [at-1 at-4]
    :missed [at-1 at-3 [:progress 4]]
    :missed [at-1 [:progress 3] at-4]
    :repeated [at-1 at-3 at-3]
    :went-back [at-1 at-3 at-4 at-3]
    :went-back [at-1 at-3 [:progress 2]]
    :in-part [at-1 [:changes 3 {"a" [3 "3"]}]]
    :torn [at-1 [:torn 3 {"a" [3 "3"]}]]
    :another-state [[:state 3 {"a" [1 "1"], "b" [3 "4"]}]]
    :another-state [[:state 3 {"a" [3 "3"]}]]
    :contradiction [at-1 [:changes 3 {"a" [3 "9"], "b" [3 "4"]}]]))

(deftest who-begins-anew-knows-what-was-acknowledged
  (is (= :began-in-the-past (why (concat writes [(told 0 [:anew] [:progress 3])]))))
  (is (nil? (why (concat writes [(told 0 [:anew] [:progress 4])])))))

(deftest a-write-that-nobody-knows-of-is-told-to-all-or-none
  (are [wrong ops] (= wrong (why ops))
    nil [(told 0 [:anew] at-1 at-3) (told 1 [:anew] at-1 at-3)]
    :missed [(told 0 [:anew] at-1 at-3) (told 1 [:anew] at-1 at-4)]
    :contradiction [(told 0 [:anew] at-1) (told 1 [:anew] [:state 1 {"a" [1 "2"]}])]))

(deftest what-was-refused-is-not-told
  (let [refused [:fail :write [["a" "1"]] {:calls [{:f :put, :type :fail, :key "a", :value "1"}]}]]
    (are [valid? ops] (= valid? (:valid? (changes/check {} (apply in-turn ops))))
      false [refused (told 0 [:anew] at-1)]
      ;; Not an anomaly: another write with the same key and value succeeded.
      :unknown [refused (put 1 "a" "1") (told 0 [:anew] at-1)])))

(deftest a-run-that-told-little-is-unknown
  (let [changes (for [i (range 1 51)] [:changes i {"a" [i (str i)]}])]
    (are [valid? steps] (= valid? (:valid? (changes/check {} (in-turn (apply told 0 [:anew] [:progress 0] steps)))))
      :unknown []
      :unknown (rest changes)
      true changes)))
