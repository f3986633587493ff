(ns jepsen.balsa.semaphore-test
  "Small histories of a semaphore with two permits, each with its verdict. Times are in milliseconds; the ttl is 5,000."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.semaphore :as semaphore]))

(defn- nanos "Of milliseconds." [ms] (* 1000000 ms))

(defn- write
  "Was asked for and answered at these times, by who took his permit for alive or not. It took place at the revision, or not
  at all."
  [[asked answered] alive? revision]
  {:type :ok, :asked (nanos asked), :answered (nanos answered), :alive? alive?, :revision revision})

(defn- hold
  "Asked for a permit, got the one of this revision and gave it back."
  [revision [asked got gave] & writes]
  [:ok :hold {} {:key (format "semaphores/pool/%020d" revision), :asked (nanos asked), :got (nanos got), :gave (nanos gave)
                 :writes (vec writes)}])

(defn- last-hold "The same, when nothing was broken any more." [& more]
  (assoc (apply hold more) 2 {:last? true}))

(defn- killed "The same, by a client that was killed when it would have given the permit back." [& more]
  (assoc (apply hold more) 2 {:fault [:holding :kill]}))

(defn- look "Saw so many permits in use." [n] [:ok :look nil {:value (vec (range n))}])
(defn- last-look "The same, at the end." [n] [:ok :look :none {:value (vec (range n))}])

(def ^:private late
  "Was paused, and wrote too late."
  (hold 1 [0 1 18100] (write [2 3] true 2) (write [18001 18002] false nil)))

(deftest verdicts
  (are [found ops] (= found (let [verdict (semaphore/check-semaphore {} (apply in-turn ops))]
                              (or (:valid? verdict) (set (keys (dissoc verdict :valid? :held :late-writes-refused))))))
    :unknown []
    :unknown [(hold 1 [0 1 9] (write [2 3] true 2))]
    true [late (look 2) (last-look 0)]
    true [late (hold 3 [0 4 9] (write [5 6] true 4)) (hold 9 [0 17000 17900] (write [17001 17002] true 10)) (look 0)]
    true [late (last-hold 21 [20000 26000 26001]) (last-look 0)]
    true [late (killed 20 [20000 20001 30000]) (last-hold 21 [20000 36000 36001]) (last-look 0)]
    ;; A client may be slow between its question and its write.
    true [late (hold 3 [0 1 4000] (write [2 3900] true nil))]

    #{:too-many-in-use} [late (look 3)]
    ;; By revisions: three permits, and the first is still good for a write.
    #{:too-many-effects} [late
                          (hold 10 [20000 20001 20009] (write [20002 20003] true 13))
                          (hold 11 [20010 20011 20019] (write [20012 20013] true 14))
                          (hold 12 [20020 20021 20029] (write [20022 20023] true 15))]
    ;; By the clock: three take theirs for alive, though their writes came one after the other.
    #{:too-many-holders} [late
                          (hold 10 [20000 20001 20100] (write [20050 20051] true 11))
                          (hold 12 [20000 20002 20100] (write [20050 20052] true 13))
                          (hold 14 [20000 20003 20100] (write [20050 20053] true 15))]
    #{:given-twice} [late (hold 3 [20000 20001 20009]) (hold 3 [20010 20011 20019])]
    #{:ended-unnoticed} [late (hold 3 [20000 20001 20009] (write [20002 20003] true nil))]
    #{:blocked} [late (last-hold 3 [19000 40000 40001])]
    #{:blocked} [late (killed 20 [20000 20001 30000]) (last-hold 21 [20000 51000 51001])]
    #{:blocked} [late [:fail :hold {:last? true} {:error :lock_held, :asked (nanos 20000), :got (nanos 56000)}]]
    #{:never-back} [late (last-look 1)]
    #{:hangs} [late [:info :hold {} {:error :silent}]]))

(deftest who-was-refused-in-a-hurry-is-no-verdict
  (are [valid? op] (= valid? (:valid? (semaphore/check-semaphore {} (in-turn late op))))
    true [:fail :hold {} {:error :lock_held, :asked (nanos 20000), :got (nanos 25000)}]
    true [:info :hold {} {:error :killed}]))
