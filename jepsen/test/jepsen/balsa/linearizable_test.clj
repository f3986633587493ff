(ns jepsen.balsa.linearizable-test
  "Tests the linearizability checker on small histories of one or two registers with known verdicts.

  A call is [start end request response]. A request is [:put value], [:put value condition], [:get] or [:del]. A response is
  :info, :fail, or one of these:

    write             [revision version create-revision]
    delete            [revision deleted]
    read              [revision value version create-revision mod-revision], or [revision] if the key is missing
    failed condition  [:conflict revision mod-revision]"
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.linearizable :as linearizable]))

(defn- answered
  "Expands a response in shorthand to the fields of a call."
  [f [a b c d e :as answer]]
  (cond
    (= :conflict a) {:conflict true, :revision b, :mod-revision c}
    (= :put f) {:revision a, :version b, :create-revision c, :mod-revision a}
    (= :delete f) {:revision a, :deleted b}
    (= 1 (count answer)) {:revision a, :found nil}
    :else {:revision a, :found b, :version c, :create-revision d, :mod-revision e}))

(defn call
  "Expands the shorthand above to a call of jepsen.balsa.kv."
  ([shorthand] (call "x" shorthand))
  ([key [start end [what value condition] answer]]
   (let [f ({:put :put, :get :get, :del :delete} what)]
     (merge {:f f, :key key, :start start, :end end}
            (when (= :put f) {:value value})
            condition
            (if (keyword? answer)
              {:type answer}
              (assoc (answered f answer) :type :ok))))))

(defn- verdict
  "Returns the checker's verdict for calls in shorthand."
  [calls]
  (:valid? (linearizable/check-calls (map call calls))))

(def ^:private at-2 {:if-match 2})
(def ^:private absent {:if-none-match true})

(def ^:private valid
  "Linearizable histories, by name."
  {"nothing at all" []
   "a read of nothing" [[0 1 [:get] [0]]]
   "a write" [[0 1 [:put "a"] [1 1 1]]]
   "a write, then a read" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [1 "a" 1 1 1]]]
   "two writes" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [2 2 1]]]
   "two writes, then a read" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [2 2 1]] [4 5 [:get] [2 "b" 2 1 2]]]
   "a read beside a write sees nothing" [[0 9 [:put "a"] [1 1 1]] [2 3 [:get] [0]]]
   "a read beside a write sees it" [[0 9 [:put "a"] [1 1 1]] [2 3 [:get] [1 "a" 1 1 1]]]
   "two reads beside a write, first nothing" [[0 9 [:put "a"] [1 1 1]] [2 3 [:get] [0]] [4 5 [:get] [1 "a" 1 1 1]]]
   "writes beside each other, in one order" [[0 9 [:put "a"] [1 1 1]] [1 8 [:put "b"] [2 2 1]] [10 11 [:get] [2 "b" 2 1 2]]]
   "writes beside each other, in the other" [[0 9 [:put "a"] [2 2 1]] [1 8 [:put "b"] [1 1 1]] [10 11 [:get] [2 "a" 2 1 2]]]
   "the revision grows by other keys" [[0 1 [:put "a"] [5 1 5]] [2 3 [:get] [9 "a" 1 5 5]]]
   "a delete" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] [2 1]] [4 5 [:get] [2]]]
   "a delete of nothing" [[0 1 [:del] [0 0]]]
   "a key that begins again" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] [2 1]] [4 5 [:put "b"] [3 1 3]]]
   "a create" [[0 1 [:put "a" absent] [1 1 1]]]
   "a create too late" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b" absent] [:conflict 1 1]]]
   "two creates beside each other" [[0 9 [:put "a" absent] [1 1 1]] [0 9 [:put "b" absent] [:conflict 1 1]]]
   "a compare-and-set" [[0 1 [:put "a"] [2 1 2]] [2 3 [:put "b" at-2] [3 2 2]]]
   "a compare-and-set too late" [[0 1 [:put "a"] [2 1 2]] [2 3 [:put "b"] [3 2 2]] [4 5 [:put "c" at-2] [:conflict 3 3]]]
   "two compare-and-sets, one wins"
   [[0 1 [:put "a"] [2 1 2]] [2 9 [:put "b" at-2] [3 2 2]] [2 9 [:put "c" at-2] [:conflict 3 3]]]
   "a compare-and-set of nothing" [[0 1 [:put "a" at-2] [:conflict 0 0]]]
   "a failed write is not seen" [[0 1 [:put "a"] :fail] [2 3 [:get] [0]]]
   "a failed read" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] :fail]]
   "an unknown write is not seen" [[0 1 [:put "a"] :info] [2 3 [:get] [0]]]
   "an unknown write is seen" [[0 1 [:put "a"] :info] [2 3 [:get] [1 "a" 1 1 1]]]
   "an unknown write is seen late" [[0 1 [:put "a"] :info] [2 3 [:get] [0]] [4 5 [:get] [1 "a" 1 1 1]]]
   "an unknown write between two known ones" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] :info] [4 5 [:put "c"] [3 3 1]]]
   "an unknown write that never was" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] :info] [4 5 [:put "c"] [2 2 1]]]
   "an unknown delete that took place" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] :info] [4 5 [:get] [2]]]
   "an unknown delete that did not" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] :info] [4 5 [:get] [1 "a" 1 1 1]]]
   "an unknown compare-and-set" [[0 1 [:put "a"] [2 1 2]] [2 3 [:put "b" at-2] :info] [4 5 [:get] [3 "b" 2 2 3]]]
   "two unknown writes, one seen" [[0 1 [:put "a"] :info] [0 1 [:put "b"] :info] [2 3 [:get] [1 "b" 1 1 1]]]
   "two unknown writes, seen in turn" [[0 1 [:put "a"] :info] [0 1 [:put "b"] :info] [2 3 [:get] [1 "b" 1 1 1]]
                                       [4 5 [:get] [2 "a" 2 1 2]]]})

(def invalid
  "Histories that are not linearizable, by name."
  {"a read of what nobody wrote" [[0 1 [:get] [1 "a" 1 1 1]]]
   "a write is lost" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [1]]]
   "a write is lost to the next one" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [2 1 2]]]
   "a stale read" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [2 2 1]] [4 5 [:get] [1 "a" 1 1 1]]]
   "a stale read at a new revision" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [2 2 1]] [4 5 [:get] [2 "a" 1 1 1]]]
   "a stale read of nothing" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [0]]]
   "reads that go back beside a write" [[0 9 [:put "a"] [1 1 1]] [2 3 [:get] [1 "a" 1 1 1]] [4 5 [:get] [0]]]
   "a read from the future" [[0 1 [:get] [1 "a" 1 1 1]] [2 3 [:put "a"] [1 1 1]]]
   "a write applied twice" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [2 "a" 2 1 2]]]
   "a write applied twice, seen by the next" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b"] [3 3 1]]]
   "a failed write is seen" [[0 1 [:put "a"] :fail] [2 3 [:get] [1 "a" 1 1 1]]]
   "a failed write is seen by the next" [[0 1 [:put "a"] :fail] [2 3 [:put "b"] [2 2 1]]]
   "a failed delete took place" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] :fail] [4 5 [:get] [2]]]
   "two creates win" [[0 9 [:put "a" absent] [1 1 1]] [0 9 [:put "b" absent] [2 1 2]]]
   "a create over a key" [[0 1 [:put "a"] [1 1 1]] [2 3 [:put "b" absent] [2 2 1]]]
   "a create refused without a key" [[0 1 [:put "a" absent] [:conflict 0 0]]]
   "two compare-and-sets win" [[0 1 [:put "a"] [2 1 2]] [2 9 [:put "b" at-2] [3 2 2]] [2 9 [:put "c" at-2] [4 3 2]]]
   "a compare-and-set refused though it held" [[0 1 [:put "a"] [2 1 2]] [2 3 [:put "b" at-2] [:conflict 2 2]]]
   "a compare-and-set won too late" [[0 1 [:put "a"] [2 1 2]] [2 3 [:put "b"] [3 2 2]] [4 5 [:put "c" at-2] [4 3 2]]]
   "a deleted key is read" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] [2 1]] [4 5 [:get] [2 "a" 1 1 1]]]
   "a delete finds nothing" [[0 1 [:put "a"] [1 1 1]] [2 3 [:del] [1 0]]]
   "a delete of nothing finds something" [[0 1 [:del] [1 1]]]
   "a wrong value" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [1 "b" 1 1 1]]]
   "a wrong version" [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [1 "a" 2 1 1]]]
   "two writes at one revision" [[0 9 [:put "a"] [1 1 1]] [0 9 [:put "b"] [1 2 1]]]
   "the revision goes back" [[0 1 [:put "a"] [5 1 5]] [2 3 [:put "b"] [4 2 5]]]
   "an unknown write is seen before it was sent" [[0 1 [:get] [1 "a" 1 1 1]] [2 3 [:put "a"] :info]]
   "an unknown write is seen and gone" [[0 1 [:put "a"] :info] [2 3 [:get] [1 "a" 1 1 1]] [4 5 [:get] [1]]]
   "an unknown write takes place twice" [[0 1 [:put "a"] :info] [2 3 [:get] [1 "a" 1 1 1]] [4 5 [:put "b"] [2 2 1]]
                                         [6 7 [:get] [3 "a" 3 1 3]]]
   "an unknown compare-and-set that could not win" [[0 1 [:put "a"] [3 1 3]] [2 3 [:put "b" at-2] :info]
                                                    [4 5 [:get] [4 "b" 2 3 4]]]
   "an unknown compare-and-set before the revision that it matched"
   [[0 31 [:put "1"] :info] [11 39 [:put "0"] :info] [8 46 [:put "1" at-2] [3 3 1]] [21 56 [:put "0" {:if-match 3}] [4 4 1]]
    [30 52 [:put "0" {:if-match 4}] :info] [57 77 [:get] [5 "1" 5 1 5]]]})

(deftest known-verdicts
  (is (<= 60 (+ (count valid) (count invalid))))
  (doseq [[expected histories] {true valid, false invalid}, [what calls] histories]
    (testing what
      (is (= expected (verdict calls))))))

(deftest an-answer-that-got-lost-makes-nothing-invalid
  (doseq [[what calls] valid, i (range (count calls))]
    (testing (str what ", without the answer to call " i)
      (is (true? (verdict (assoc-in (vec calls) [i 3] :info)))))))

(deftest keys-are-judged-alone-but-share-revisions
  (let [x (call "x" [0 1 [:put "a"] [1 1 1]])]
    (is (true? (:valid? (linearizable/check-calls [x (call "y" [2 3 [:put "a"] [2 1 2]])]))))
    (is (false? (:valid? (linearizable/check-calls [x (call "y" [2 3 [:put "a"] [1 1 1]])]))))
    (is (false? (:valid? (linearizable/check-calls [x (call "y" [2 3 [:get] [0]])]))))))

(deftest reads-that-may-be-old-are-left-out
  (let [calls (map call [[0 1 [:put "a"] [1 1 1]] [2 3 [:get] [0]]])]
    (is (false? (:valid? (linearizable/check-calls calls))))
    (is (true? (:valid? (linearizable/check-calls (map #(assoc % :asked "stale") calls)))))))
