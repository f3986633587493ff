(ns jepsen.balsa.idempotency
  "The idempotency workload: sends each write three times with the same Idempotency-Key, as if the responses had been lost.
  The retries go to random servers. Each write must take effect at most once, and all of its successful responses must
  agree."
  (:require [jepsen.balsa.checker :as checker]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.random :as random])
  (:import (clojure.lang ExceptionInfo)
           (java.util UUID)))

(def ^:private keys-max 10)

(def ^:private repetitions-min
  "A run is conclusive only if at least this many writes were acknowledged more than once."
  10)

(defn- attempts!
  "Sends the same write to each server in turn, regardless of earlier outcomes. Returns the calls."
  [servers k v]
  (let [id (str (UUID/randomUUID))]
    (binding [kv/*calls* (atom [])]
      (doseq [server servers]
        (try
          (kv/put! server k v {:idempotency-key id})
          (catch ExceptionInfo _ nil)))
      @kv/*calls*)))

(defn- as-one
  "Merges the attempts of one write into a single call. The call's :type is :ok if any attempt succeeded, :fail if all
  attempts failed, and otherwise :info."
  [attempts]
  (let [by-type (group-by :type attempts)
        known (first (mapcat #(by-type %) [:ok :info :fail]))]
    (assoc known :start (:start (first attempts)), :end (:end (peek attempts)))))

(defrecord IdempotencyClient [server]
  client/Client
  (open! [client test node]
    (assoc client :server (db/url test node)))

  (invoke! [_ test {[k v] :value, :as op}]
    (case (:f op)
      :read (assoc op :type :ok :value [k (some-> (kv/get server k) :found parse-long)])
      :write (let [others (map #(db/url test %) (random/shuffled (:nodes test)))
                   attempts (attempts! (cons server (take 2 others)) k (str v))
                   {:keys [type error] :as call} (as-one attempts)]
               (swap! kv/*calls* conj call)
               (cond-> (assoc op :type type :answers (mapv #(select-keys % [:type :version :mod-revision :node]) attempts))
                 error (assoc :error error))))))

(defn check-answers
  "Checks that all successful responses to the same write report the same version and mod revision. If they do, the result is
  still :unknown unless at least repetitions-min writes were acknowledged more than once."
  [_test history]
  (let [answers (for [{:keys [answers] :as op} (history/completions history)
                      :let [known (filter #(= :ok (:type %)) answers)]
                      :when (next known)]
                  [op (set (map (juxt :version :mod-revision) known))])
        differing (filter (fn [[_ told]] (next told)) answers)]
    (cond-> {:valid? (cond (seq differing) false
                           (<= repetitions-min (count answers)) true
                           :else :unknown)
             :answered-again (count answers)}
      (seq differing) (assoc :told-differently (dissoc (ffirst differing) :invoked :calls)))))

(defn- generator
  "Returns a generator of reads, and of writes with unique values."
  []
  (let [values (atom 0)]
    (fn [_test _ctx]
      (let [k (str "i" (random/below keys-max))]
        (if (zero? (random/below 3))
          {:f :read, :value [k nil]}
          {:f :write, :value [k (swap! values inc)]})))))

(defn workload
  "Returns the workload. If a write is applied twice, the checker detects the extra increment of the key's version."
  [_opts]
  {:client (->IdempotencyClient nil)
   :generator (generator)
   :enough check-answers
   :checker (checker/compose {:answers check-answers, :linearizable linearizable/checker})
   :final-generator (for [i (range keys-max)] {:f :read, :value [(str "i" i) nil]})})
