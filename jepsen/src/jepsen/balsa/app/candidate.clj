(ns jepsen.balsa.app.candidate
  "Wraps the callback API of LeaderElection, so that an application can drive an election one command at a time."
  (:require [jepsen.balsa.app.base :as base])
  (:import (io.balsa.client DistributedLock LeaderElection Leadership)
           (java.util.concurrent LinkedBlockingQueue TimeUnit)))

(def ^:private poll-ms 10)

(defn- lead!
  "Runs as the leader's task during one term (period of leadership). Adds the term to the :terms queue as a map with the keys
  :lease, :finished and :interrupted. The last two are promises. Then blocks until :finished is delivered or the candidate
  withdraws. An interrupt does not end the wait; it only delivers :interrupted."
  [{:keys [^LinkedBlockingQueue terms withdrawn]} held]
  (let [{:keys [interrupted finished] :as term} {:lease held, :interrupted (promise), :finished (promise)}]
    (.add terms term)
    (while (not-any? realized? [finished withdrawn])
      (try
        (deref finished poll-ms nil)
        (catch InterruptedException _ (deliver interrupted true))))))

(defn join!
  "Joins the election that is based on this lock. Returns the candidate, a map for use with await-term!."
  [^DistributedLock lock]
  (let [candidate {:terms (LinkedBlockingQueue.), :withdrawn (promise)}]
    (assoc candidate :election (.elect lock (reify Leadership (lead [_ held] (lead! candidate held)))))))

(defn- withdraw!
  "Withdraws the candidate by closing its LeaderElection, and returns a :fail result with this error."
  [{:keys [election withdrawn]} error]
  (deliver withdrawn true)
  (LeaderElection/.close election)
  {:type :fail, :error error})

(defn await-term!
  "Waits until the candidate next becomes the leader, and returns the term's map (see lead!) with :type :ok and the
  :candidate added. Withdraws the candidate and returns a :fail result if the wait times out, the thread is interrupted, or
  the promise `closed` is delivered."
  [{:keys [^LinkedBlockingQueue terms] :as candidate} wait-ms closed]
  (try
    (loop [deadline (+ (System/nanoTime) (* 1000000 (long wait-ms)))]
      (let [term (.poll terms poll-ms TimeUnit/MILLISECONDS)]
        (cond
          term (assoc term :type :ok :candidate candidate)
          (realized? closed) (withdraw! candidate :closed)
          (< (System/nanoTime) deadline) (recur deadline)
          :else (withdraw! candidate :lock_held))))
    (catch InterruptedException _
      (.interrupt (Thread/currentThread))
      (withdraw! candidate :interrupted))))

(defn resign!
  "Ends a term as leader by calling (close! election) on another thread. Waits until that call has interrupted the leader's
  task, calls clean-up while the task is still running, and then lets the task finish. Returns the result of clean-up."
  [{:keys [interrupted finished], {:keys [election withdrawn]} :candidate} close! clean-up]
  (let [closing (base/spawn! #(close! election))]
    (deref interrupted)
    (let [result (clean-up)]
      (deliver withdrawn true)
      (deliver finished true)
      (.join closing)
      result)))
