(ns jepsen.balsa.client
  "The protocol for workload clients: a subset of Jepsen's Client protocol."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.kv :as kv])
  (:import (clojure.lang ExceptionInfo)
           (java.lang AutoCloseable)))

(defprotocol Client
  (open! [client test node] "Returns a client that is connected to this node.")
  (invoke! [client test op] "Performs the operation; returns it with :type :ok, :fail or :info."))

(defn server
  "Returns the `server` argument for the functions of jepsen.balsa.kv. In order of preference, this is the test's :java
  client, its :nginx-url, the result of its :connect function (used for the etcd API), or the node's URL."
  [test node]
  (or (:java test) (:nginx-url test) ((:connect test db/url) test node)))

(defn close!
  "If the client is AutoCloseable, closes it to release its resources, such as an application process."
  [client]
  (when (instance? AutoCloseable client)
    (.close ^AutoCloseable client)))

(defmacro with-errors
  "Evaluates the body. If the body throws an ex-info with a :type, returns the operation with the exception's :type and
  :error."
  [op & body]
  `(try
     ~@body
     (catch ExceptionInfo failure#
       (let [{type# :type, error# :error} (ex-data failure#)]
         (if type#
           (assoc ~op :type type# :error error#)
           (throw failure#))))))

(defn complete!
  "Invokes the operation, and returns its completion. The completion's :calls are the operation's requests to the store."
  [client test op]
  (binding [kv/*calls* (atom [])]
    (let [done (with-errors op (invoke! client test op))]
      (assoc done :calls @kv/*calls*))))
