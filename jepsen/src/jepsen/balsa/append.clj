(ns jepsen.balsa.append
  "Lists that grow by compare-and-set, judged by jepsen.balsa.lists."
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
  "A list as it is stored."
  [text]
  (if text (mapv parse-long (str/split text #" ")) []))

(defn add
  "A stored list with one more element."
  [text element]
  (str/join " " (remove nil? [text element])))

(defn key-after
  "One of the keys that are in use after so many elements: each gets some, then others take its place."
  [prefix n]
  (str prefix (+ (* keys-at-once (quot n (* keys-at-once elements-per-key))) (random/below keys-at-once))))

(defn all-keys
  "Every key that was in use until there were so many elements."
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
  "Appends and reads."
  [appends]
  (fn [_test _ctx]
    (if (zero? (random/below 2))
      {:f :read, :value [(key-after "a" @appends) nil]}
      (let [n (swap! appends inc)]
        {:f :append, :value [(key-after "a" n) n]}))))

(defn workload
  "At the end each list is read."
  [_opts]
  (let [appends (atom 0)]
    {:client (->AppendClient nil)
     :generator (generator appends)
     :checker (checker/compose {:append lists/check, :linearizable linearizable/checker})
     :final-generator (delay (for [k (all-keys "a" @appends)] {:f :read, :value [k nil]}))}))
