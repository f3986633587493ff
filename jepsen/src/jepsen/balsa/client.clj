(ns jepsen.balsa.client
  "What a workload's client is: Jepsen's protocol, less what Balsa does not need."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv])
  (:import (clojure.lang ExceptionInfo)
           (java.lang AutoCloseable)))

(defprotocol Client
  (open! [client test node] "A client that talks to this node.")
  (invoke! [client test op] "Does what the operation says; returns it as :ok, :fail or :info."))

(defn server
  "A node as a server for jepsen.balsa.kv: its URL, unless the test has a :java client, runs nginx or can :connect to
  another API."
  [test node]
  (or (:java test) (:nginx-url test) ((:connect test db/url) test node)))

(defn close!
  "Ends what the client has of its own, if it has anything, such as a program."
  [client]
  (when (instance? AutoCloseable client)
    (.close ^AutoCloseable client)))

(defmacro with-errors
  "The operation's outcome; where the store gave none, what that proves."
  [op & body]
  `(try
     ~@body
     (catch ExceptionInfo failure#
       (let [{type# :type, error# :error} (ex-data failure#)]
         (if type#
           (assoc ~op :type type# :error error#)
           (throw failure#))))))

(defn complete!
  "Invokes the operation and returns its completion with the :calls that it took."
  [client test op]
  (binding [kv/*calls* (atom [])]
    (let [done (with-errors op (invoke! client test op))]
      (assoc done :calls @kv/*calls*))))
