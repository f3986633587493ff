(ns jepsen.balsa.linearizable-random-test
  "Compares the linearizability checker with a brute-force search on random histories, half of which are corrupted."
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random]))

(def ^:private rounds 3000)

(def ^:private nothing {:revision 0, :found nil, :version 0, :create-revision 0, :mod-revision 0})

(defn- holds?
  "Returns whether the condition of a write holds."
  [{:keys [if-match if-none-match]} {:keys [found mod-revision]}]
  (cond
    if-match (= if-match mod-revision)
    if-none-match (nil? found)
    :else true))

(defn- written
  "Returns the register's state after a write at this revision."
  [{:keys [found version create-revision]} value revision]
  {:revision revision, :found value, :version (inc version), :mod-revision revision,
   :create-revision (if found create-revision revision)})

(defn- seen
  "Returns the fields that a read of the register reports at this revision."
  [register revision]
  (merge (select-keys register (if (:found register) [:found :version :create-revision :mod-revision] [:found]))
         {:revision revision}))

(defn- after
  "Returns the possible states of the register after this call, or no states if the call's response is impossible in the
  current state. A write without a response yields one state for each later revision up to revision-max, because writes to
  other keys may have raised the store's revision first."
  [{:keys [f value type conflict revision] :as call} register revision-max]
  (let [shown (select-keys call [:found :version :create-revision :mod-revision :revision])]
    (cond
      (= :info type) (when (holds? call register)
                       (map #(written register value %) (range (inc (:revision register)) (inc revision-max))))
      (< revision (:revision register)) nil
      (= :get f) (when (= shown (seen register revision)) [(assoc register :revision revision)])
      conflict (when (and (not (holds? call register)) (= (:mod-revision call) (:mod-revision register)))
                 [(assoc register :revision revision)])
      :else (let [next-register (written register value revision)]
              (when (and (holds? call register)
                         (< (:revision register) revision)
                         (= shown (dissoc next-register :found)))
                [next-register])))))

(defn- explained?
  "Returns whether some order of the calls that respects real time produces their responses. Tries every order."
  [calls register revision-max]
  (let [answered (filter #(= :ok (:type %)) calls)
        first-end (reduce min Long/MAX_VALUE (map :end answered))]
    (or (empty? answered)
        (boolean
         (some (fn [call]
                 (some #(explained? (remove #{call} calls) % revision-max)
                       (after call register revision-max)))
               (filter #(<= (:start %) first-end) calls))))))

(defn- random-call
  "Returns the i-th call of a random history, without its response. The call starts and ends at random times around 10 * i,
  so that it may overlap its neighbours."
  [i register]
  (let [time (* 10 i)
        interval {:id i, :key "x", :start (- time (random/below 25)), :end (+ time (random/below 25))}]
    (merge interval
           (case (int (random/below 5))
             (0 1) {:f :get}
             (2 3) {:f :put, :value (str (random/below 2))}
             4 (merge {:f :put, :value (str (random/below 2))}
                      (if (and (:found register) (pos? (random/below 3)))
                        {:if-match (max 1 (- (:mod-revision register) (random/below 2)))}
                        {:if-none-match true}))))))

(defn- answer
  "Applies a call to the register. Returns the call with its response, and the new state."
  [{:keys [f value] :as call} {:keys [revision] :as register}]
  (cond
    (= :get f) [(merge call {:type :ok} (seen register revision)) register]
    (holds? call register) (let [register (written register value (inc revision))]
                             [(merge call {:type :ok} (dissoc register :found)) register])
    :else [(merge call {:type :ok, :conflict true, :revision revision, :mod-revision (:mod-revision register)})
           register]))

(defn- lose-answer
  "Returns the write as its client records it if the response is lost."
  [call]
  (assoc (select-keys call [:id :key :f :value :if-match :if-none-match :start :end]) :type :info))

(defn- random-history
  "Returns a linearizable history of random calls to one register. Some writes lose their response, and such a write may or
  may not have taken effect."
  [size]
  (loop [i 1, register nothing, calls []]
    (if (< size i)
      calls
      (let [call (random-call i register)
            [done next-register] (answer call register)
            fate (if (= :get (:f call)) 9 (random/below 10))]
        (case (int fate)
          0 (recur (inc i) register (conj calls (lose-answer call)))
          (1 2) (recur (inc i) next-register (conj calls (lose-answer done)))
          (recur (inc i) next-register (conj calls done)))))))

(defn- damaged
  "Returns the history with one random call changed: the value that it read, one of its version or revision numbers, or its
  end time. If the chosen call has no response, the history is unchanged."
  [calls]
  (let [i (random/below (count calls))
        {:keys [f type conflict] :as call} (nth calls i)
        write? (and (= :put f) (not conflict))
        fields (cond-> [:found :version :create-revision :revision :end]
                 (not write?) (conj :mod-revision))
        field (random/one-of (filter #(some? (% call)) fields))
        changed (case field
                  :found (update call :found {"0" "1", "1" "0"})
                  :end (assoc call :end (:start call))
                  (update call field #(max 0 (+ % (random/one-of [-1 1])))))]
    (assoc calls i (cond
                     (= :info type) call
                     write? (assoc changed :mod-revision (:revision changed))
                     :else changed))))

(deftest the-checker-agrees-with-trying-every-order
  (let [seed (or (some-> (System/getProperty "balsa.seed") parse-long) 1)]
    (println (str "the-checker-agrees-with-trying-every-order: -Dbalsa.seed=" seed))
    (random/with-seed seed
      (let [verdicts (for [round (range rounds)]
                       (let [calls (random-history (random/between 2 6))
                             calls (if (even? round) (damaged calls) calls)
                             revision-max (inc (reduce max 0 (map #(:revision % 0) calls)))
                             expected (explained? calls nothing (+ revision-max (count calls)))]
                         (is (= expected (:valid? (linearizable/check-calls calls))) (pr-str calls))
                         expected))
            explained (count (filter true? verdicts))]
        (println explained "of" rounds "were explained")
        (is (< (quot rounds 3) explained (* 9 (quot rounds 10))))))))
