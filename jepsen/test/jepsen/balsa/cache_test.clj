(ns jepsen.balsa.cache-test
  "Tests the cache checker on small histories."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.cache :as cache]))

(defn- view
  "Returns the view (cache snapshot) that is correct after the write with this ID. The write's revision is ten times its ID."
  [id & {:as more}]
  (merge {:claimed (* 10 id), :revision (* 10 id), :manifest {:id id, :items {id id}}, :items {id id}} more))

(def ^:private empty-view {:claimed 3, :revision 0, :manifest nil, :items {}})

(defn- saw
  "Returns a successful read that recorded these views (snapshots of the cache)."
  [views & {:as more}]
  [:ok :read nil (merge {:views views, :awaited 0, :reached true} more)])

(def ^:private writes
  [[:ok :write {:id 1} {:revision 10}] [:ok :write {:id 2} {:revision 20}] [:info :write {:id 3}] [:fail :write {:id 4}]])

(deftest verdicts
  (are [expected reads] (= expected (let [result (cache/check-cache {} (apply in-turn (concat writes reads)))]
                                      (or (:valid? result) (set (keys (dissoc result :valid? :views :states))))))
    :unknown []
    :unknown [(saw [empty-view])]
    true [(saw [empty-view (view 1 :claimed 19) (view 3 :claimed 20)] :awaited 20 :value {:last? true})]
    ;; Valid: a cache may lag behind another cache if the wait for it to catch up timed out or was interrupted.
    true [(saw [(view 2)]) (saw [(view 1)] :awaited 20 :reached false) (saw [(view 1)] :awaited 20 :reached :interrupted)]

    #{:inconsistent} [(saw [(view 2 :items {1 1, 2 2})])]
    #{:inconsistent} [(saw [(view 2 :items {})])]
    #{:inconsistent} [(saw [(assoc empty-view :items {1 1})])]
    #{:phantom} [(saw [(view 4)])]
    #{:phantom} [(saw [(view 5)])]
    #{:phantom} [(saw [(view 2 :revision 21)])]
    #{:went-back} [(saw [(view 2) (view 1)])]
    #{:went-back} [(saw [(view 1 :claimed 15) (view 1)])]
    #{:behind-its-revision} [(saw [(view 1 :claimed 20)])]
    #{:behind-its-revision} [(saw [(view 3)]) (saw [(view 2 :claimed 30)])]
    #{:behind-after-await} [(saw [(view 1)] :awaited 20)]
    #{:never-caught-up} [(saw [(view 1)] :awaited 20 :reached false :value {:last? true})]
    #{:hangs} [[:info :read nil {:error :silent}]]))
