(ns jepsen.balsa.client-faults-test
  "Tests that a run is valid only if its application faults had an effect."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.cache :as cache]
            [jepsen.balsa.recipes.faults :as faults]
            [jepsen.balsa.recipes.holding :as holding]))

(def ^:private interrupted [:fail :hold {:fault [:waiting :interrupt]} {:error :interrupted}])

(defn- cut
  "Returns the operation of a holder that was disconnected from the servers. alive? is whether its client still reported the
  lease as alive afterwards."
  [alive?]
  [:ok :hold {:fault [:holding :cut]} {:writes [{:alive? true} {:alive? alive?}], :again {:type :ok}}])

(deftest verdicts
  (let [check (faults/checker [[:waiting :interrupt] [:holding :cut]] holding/effective?)]
    (are [valid? via ops] (= valid? (:valid? (check {:via via} (apply in-turn ops))))
      true "direct" [interrupted]
      true "proxy" [interrupted (cut false)]
      true "direct" [interrupted [:info :hold {:fault [:waiting :kill]} {:error :killed}]]
      :unknown "direct" [[:ok :hold {:fault [:waiting :interrupt]}]]
      :unknown "proxy" [interrupted]
      :unknown "proxy" [interrupted (cut true)]
      false "direct" [interrupted [:info :hold {} {:error :killed}]])))

(deftest a-run-that-loses-its-quorum-needs-a-holder-that-reports-its-loss
  (let [check (faults/checker [[:holding :outage]] holding/effective?)
        outage #(assoc-in (cut %) [2 :fault] [:holding :outage])]
    (are [valid? nemesis op] (= valid? (:valid? (check {:faults {nemesis []}} (in-turn op))))
      true :kill interrupted
      true :quorum (outage false)
      :unknown :quorum (outage true)
      :unknown :quorum interrupted)))

(deftest a-paused-cache-must-miss-writes-and-catch-up
  (are [expected result] (= expected (cache/effective? (assoc result :value {:fault [:following :pause]})))
    true {:missed? true, :reached true}
    false {:missed? false, :reached true}
    false {:missed? true, :reached false}))

(deftest faults-come-one-at-a-time-and-repeat-until-effective
  (let [schedule (faults/schedule [:a :b] :hit?)
        inject! (fn [hit?]
                  (swap! (:state schedule) assoc :due 0)
                  (faults/with-next schedule {} #(assoc % :hit? hit? :other (faults/with-next schedule {} identity))))
        done (mapv inject! [false true true true])]
    (is (= [:a :a :b :a] (map (comp :fault :value) done)))
    (is (every? #{{}} (map :other done)))))
