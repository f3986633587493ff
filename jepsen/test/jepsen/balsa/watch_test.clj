(ns jepsen.balsa.watch-test
  "Tests how a watcher parses the event stream and converts it to steps."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.stream :as stream]
            [jepsen.balsa.watch :as watch]))

(deftest events-out-of-their-lines
  (is (= [{:type "put", :revision 7, :key "a", :more true, :whole false}
          {:type "delete", :revision 7, :key "b", :whole true}]
         (stream/server-sent ["retry: 1000" ""
                              "event: put" "data: {\"type\":\"put\",\"revision\":7,\"key\":\"a\",\"more\":true}" ""
                              "id: 7" "event: delete" "data: {\"type\":\"delete\",\"revision\":7,\"key\":\"b\"}" ""
                              ;; This event is truncated: its terminating blank line is missing.
                              "id: 8" "event: put" "data: {\"type\":\"put\",\"revision\":8,\"key\":\"a\"}"]))))

(defn- put "Returns a put event." [revision key whole] {:type "put", :revision revision, :key key, :value "v", :whole whole})
(defn- delete "Returns a delete event." [revision key whole] {:type "delete", :revision revision, :key key, :whole whole})
(defn- progress "Returns a progress event." [revision] {:type "progress", :revision revision, :whole true})

(deftest steps-of-a-watcher
  (are [anew? initial? steps events] (= steps (watch/steps anew? initial? events))
    true true [[:anew]] []
    true true [[:anew] [:state 9 {"a" [3 "v"], "b" [5 nil]}] [:changes 10 {"a" [10 "v"]}] [:progress 12]]
    [(put 3 "a" false) (put 4 "b" false) (delete 5 "b" false) (progress 9) (put 10 "a" true) (progress 12)]

    true false [[:anew] [:progress 9] [:changes 10 {"a" [10 "v"]}]]
    [(progress 9) (put 10 "a" true)]

    false true [[:changes 10 {"a" [10 "v"], "b" [10 nil]}]]
    [(put 10 "a" false) (delete 10 "b" true) (put 11 "a" false)]

    false true [[:compacted] [:state 20 {"a" [15 "v"]}]]
    [(put 10 "a" false) {:type "compacted", :oldest 12, :whole false} (put 15 "a" false) (progress 20)]

    false true [[:torn 10 {"a" [10 "v"]}] [:changes 11 {"b" [11 "v"]}]]
    [(put 10 "a" false) (put 11 "b" true)]

    false true [[:torn 10 {"a" [10 "v"]}] [:progress 10]]
    [(put 10 "a" false) {:type "no-leader", :whole false} (progress 10)]))

(deftest where-a-watcher-goes-on
  (are [place after steps] (= place (watch/place after steps))
    7 7 []
    9 7 [[:changes 8 {}] [:progress 9]]
    nil 7 [[:changes 8 {}] [:compacted]]
    5 nil [[:anew] [:state 5 {}]]))
