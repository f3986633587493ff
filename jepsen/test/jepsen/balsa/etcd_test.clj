(ns jepsen.balsa.etcd-test
  "Tests the conversion of etcd watch responses to the steps that the watch checker expects."
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa.etcd.gateway :as gateway]
            [jepsen.balsa.watch :as watch]))

(def ^:private created {:created true, :header {:revision "9"}})
(def ^:private put-a {:kv {:key "YQ==", :value "MQ==", :mod_revision "5"}})
(def ^:private delete-b {:type "DELETE", :kv {:key "Yg==", :mod_revision "5"}})

(defn- resumed
  "Returns the steps of a resumed watch that receives these responses."
  [& responses]
  (watch/steps false false (mapcat #(gateway/events false %) responses)))

(deftest a-response-ends-a-revision
  (is (= [[:changes 5 {"a" [5 "1"], "b" [5 nil]}]] (resumed {:events [put-a delete-b]})))
  (is (= [[:changes 5 {"a" [5 "1"]}] [:changes 5 {"b" [5 nil]}]] (resumed {:events [put-a]} {:events [delete-b]}))))

(deftest creation-is-progress-only-without-a-start-revision
  (is (= [[:progress 10]] (resumed created {:watch_id "-1", :header {:revision "10"}})))
  (is (= [[:anew] [:progress 9]] (watch/steps true false (gateway/events true created)))))
