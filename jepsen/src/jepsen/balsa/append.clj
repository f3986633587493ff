(ns jepsen.balsa.append
  "The list-append workload: appends to lists by compare-and-set. Checked by jepsen.balsa.lists."
  (:require [clojure.string :as str]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.lists :as lists]
            [jepsen.balsa.random :as random]))

(def ^:private keys-at-once 5)
(def ^:private elements-per-key 100)
(def ^:private attempts-max 5)

(defn elements
  "Parses a stored list into a vector of numbers."
  [text]
  (if text (mapv parse-long (str/split text #" ")) []))

(defn add
  "Returns the stored form of a list with the element appended."
  [text element]
  (str/join " " (remove nil? [text element])))

(defn key-after
  "Returns a random key from the current group of keys, given that n appends have been generated. The workload generates a
  fixed number of appends for each group, and then moves on to the next group."
  [prefix n]
  (str prefix (+ (* keys-at-once (quot n (* keys-at-once elements-per-key))) (random/below keys-at-once))))

(defn all-keys
  "Returns all keys that were in use during the first n appends."
  [prefix n]
  (map #(str prefix %) (range (* keys-at-once (inc (quot n (* keys-at-once elements-per-key)))))))

(defrecord AppendClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (client/server test node)))

  (invoke! [_ _test {[k v] :value, :as op}]
    (case (:f op)
      :read (assoc op :type :ok :value [k (elements (:found (kv/get server k)))])
      :append (let [written (some (fn [_] (kv/swap-value! server k #(add % v))) (range attempts-max))]
                (assoc op :type (if written :ok :fail))))))

(defn- generator
  "Returns a generator of appends and reads."
  [appends]
  (fn [_test _ctx]
    (if (zero? (random/below 2))
      {:f :read, :value [(key-after "a" @appends) nil]}
      (let [n (swap! appends inc)]
        {:f :append, :value [(key-after "a" n) n]}))))

(defn workload
  "Returns the workload. The final phase reads every list."
  [_opts]
  (let [appends (atom 0)]
    {:client (->AppendClient nil)
     :generator (generator appends)
     :checker (checker/compose {:append lists/check, :linearizable linearizable/checker})
     :final-generator (delay (for [k (all-keys "a" @appends)] {:f :read, :value [k nil]}))}))
