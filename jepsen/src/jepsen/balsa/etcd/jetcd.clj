(ns jepsen.balsa.etcd.jetcd
  "Makes gRPC calls through jetcd, and gives each call its own deadline. After a failure, the next call goes to another
  server."
  (:require [clojure.string :as str])
  (:import (io.etcd.jetcd ByteSequence Client ClientBuilder)
           (io.etcd.jetcd.common.exception EtcdException)
           (io.grpc ClientInterceptor Status)
           (java.nio.charset StandardCharsets)
           (java.util.concurrent CompletableFuture ExecutionException TimeUnit)
           (java.util.logging Level Logger)
           (org.slf4j LoggerFactory)))

(def ^:private deadline-ms
  "The deadline for calls that do not wait for other clients."
  700)

(def ^:private outage-ms-max 120000)

(def ^:private logging
  "Suppresses log messages about failed calls, because the history already records those failures. Keeps a reference to
  gRPC's logger. Without the reference, the logger would be garbage-collected and lose its level."
  (delay (.setLevel ^ch.qos.logback.classic.Logger (LoggerFactory/getLogger "io.etcd.jetcd")
                    ch.qos.logback.classic.Level/ERROR)
         (doto (Logger/getLogger "io.grpc") (.setLevel Level/WARNING))))

(defn ->bytes
  "Converts text to a jetcd key or value."
  ^ByteSequence [^String text]
  (ByteSequence/from text StandardCharsets/UTF_8))

(defn ->text
  "Converts a jetcd key or value to text."
  [^ByteSequence data]
  (.toString data StandardCharsets/UTF_8))

(defn- builder
  "Returns a client builder whose endpoints are these nodes. If the test has a :login, the builder uses those credentials.
  Other settings are jetcd's defaults."
  ^ClientBuilder [{:keys [etcd-url login] :as test} nodes]
  (force logging)
  (cond-> (.endpoints (Client/builder) ^String/1 (into-array String (map #(etcd-url test %) nodes)))
    login (-> (.user (->bytes (:user login))) (.password (->bytes (:password login))))))

(defn default-client
  "Returns a client that connects to all servers. The client uses jetcd's default retries and timeouts."
  ^Client [test]
  (.build (builder test (:nodes test))))

(defn servers
  "Returns the `servers` argument for call!: one client per server, each with jetcd's retries disabled. Only one thread may
  use the result. The first call goes to the given node."
  [{:keys [nodes] :as test} node]
  (let [deadline (atom deadline-ms)
        interceptor (reify ClientInterceptor
                      (interceptCall [_ method options channel]
                        (.newCall channel method (.withDeadlineAfter options (long @deadline) TimeUnit/MILLISECONDS))))
        client #(-> (builder test [%]) (.retryMaxAttempts 0) (.interceptors [interceptor]) .build)]
    {:clients (mapv client nodes), :current (atom (.indexOf ^java.util.List nodes node)), :deadline deadline}))

(defn close!
  "Closes the clients of `servers`."
  [{:keys [clients]}]
  (run! Client/.close clients))

(defn next-server!
  "Switches to the next server for all subsequent calls."
  [{:keys [clients current]}]
  (swap! current #(mod (inc %) (count clients))))

(defn error
  "Returns a keyword that names a failure. The keyword is derived from etcd's error message if there is such a message, and
  otherwise from the gRPC status. If that status is UNKNOWN, the exception's class name is used instead."
  [^Throwable failure]
  (let [cause (last (take-while some? (iterate ex-cause failure)))
        code (str (if (instance? EtcdException cause)
                    (.getErrorCode ^EtcdException cause)
                    (.getCode (Status/fromThrowable failure))))
        text (or (second (re-find #"(?:etcdserver|election|mutex): ([\w ]+)" (str (ex-message cause))))
                 (if (= "UNKNOWN" code) (.getSimpleName (class cause)) code))]
    (keyword (str/replace (str/lower-case text) #"[\W_]+" "-"))))

(defn call!
  "Calls f with the current server's client, and waits for the resulting future. On success, returns {:result value}. On
  failure, switches to the next server and returns {:error keyword}. The call's deadline is `millis`, or deadline-ms by
  default."
  ([servers f]
   (call! servers deadline-ms f))
  ([{:keys [clients current deadline] :as servers} millis f]
   (reset! deadline millis)
   (try
     {:result (.get ^CompletableFuture (f (clients @current)))}
     (catch ExecutionException failure
       (next-server! servers)
       {:error (error failure)}))))

(defn persist!
  "Like call!, but retries until the call succeeds or fails with one of `final-errors`. Throws an ex-info if the call still
  fails after two minutes."
  [servers final-errors f]
  (let [end (+ (System/currentTimeMillis) outage-ms-max)]
    (loop []
      (let [{:keys [error] :as outcome} (call! servers f)]
        (cond
          (or (nil? error) (final-errors error)) outcome
          (< end (System/currentTimeMillis)) (throw (ex-info "no server responds" {:type :info, :error error}))
          :else (do (Thread/sleep 50) (recur)))))))
