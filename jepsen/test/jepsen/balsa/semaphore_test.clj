(ns jepsen.balsa.semaphore-test
  "Tests the semaphore checker on small histories with two permits. Times are in milliseconds; the TTL is 5,000."
  (:require [clojure.test :refer [are deftest]]
            [jepsen.balsa.histories :refer [in-turn]]
            [jepsen.balsa.recipes.semaphore :as semaphore]))

(defn- nanos "Converts milliseconds to nanoseconds." [ms] (* 1000000 ms))

(defn- write
  "Returns a write that was sent and completed at these times. alive? is whether the client considered its permit valid. A
  nil revision means that the write was rejected."
  [[asked answered] alive? revision]
  {:type :ok, :asked (nanos asked), :answered (nanos answered), :alive? alive?, :revision revision})

(defn- hold
  "Returns an operation that requested, acquired and released a permit at these times. The permit was created at this
  revision."
  [revision [asked got gave] & writes]
  [:ok :hold {} {:key (format "semaphores/pool/%020d" revision), :asked (nanos asked), :got (nanos got), :gave (nanos gave)
                 :writes (vec writes)}])

(defn- last-hold "Like `hold`, but in the final phase, after all faults have ended." [& more]
  (assoc (apply hold more) 2 {:last? true}))

(defn- killed "Like `hold`, but the client is killed instead of releasing the permit." [& more]
  (assoc (apply hold more) 2 {:fault [:holding :kill]}))

(defn- look "Returns a read that found n permits in use." [n] [:ok :look nil {:value (vec (range n))}])
(defn- last-look "Like `look`, but in the final phase." [n] [:ok :look :none {:value (vec (range n))}])

(def ^:private late
  "A holder that was paused, and wrote after its permit had expired."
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
    ;; Valid: the permit may expire while a write is delayed, even though the client considered it valid before the write.
    true [late (hold 3 [0 1 4000] (write [2 3900] true nil))]

    #{:too-many-in-use} [late (look 3)]
    ;; In revision order, three permits overlap: the first permit still authorizes a write after the third was created.
    #{:too-many-effects} [late
                          (hold 10 [20000 20001 20009] (write [20002 20003] true 13))
                          (hold 11 [20010 20011 20019] (write [20012 20013] true 14))
                          (hold 12 [20020 20021 20029] (write [20022 20023] true 15))]
    ;; In real time, three clients consider their permits valid simultaneously, although the permits do not overlap in
    ;; revision order.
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
