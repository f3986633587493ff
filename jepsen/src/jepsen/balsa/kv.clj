(ns jepsen.balsa.kv
  "A client for Balsa's HTTP API. Each request is recorded as a call. A call is a map with the request and its outcome:

    {:f :put, :key \"r3\", :value \"4\", :if-match 17, :start 1203400000, :end 1207100000,
     :type :ok, :revision 19, :version 3, :create-revision 2, :mod-revision 19}

  :type is :ok for a definite result (with :conflict true if a condition failed), :fail if the call had and will have no
  effect, and :info if the outcome is unknown. One workload operation may make several calls, and
  jepsen.balsa.linearizable checks the individual calls.

  The `server` argument of the functions below is a base URL. To use another API, pass a function instead. That function must
  take a call, perform the call and return the result."
  (:refer-clojure :exclude [get])
  (:require [clojure.data.json :as json]
            [clojure.string :as str]
            [jepsen.balsa.history :as history])
  (:import (java.io IOException)
           (java.net ConnectException URI URLEncoder)
           (java.net.http HttpClient HttpClient$Version HttpConnectTimeoutException HttpRequest HttpRequest$Builder
                          HttpRequest$BodyPublishers HttpResponse HttpResponse$BodyHandlers)
           (java.time Duration)
           (java.util.function BiPredicate)))

(def ^:dynamic *calls*
  "An atom that collects the calls of the current operation, or nil if calls are not being recorded."
  nil)

(def ^:dynamic *timeout-ms*
  "The server-side timeout of a request. The client-side timeout is slightly longer."
  3000)

(def ^:private redirects-max 5)

(def ^:private ^HttpClient http
  (-> (HttpClient/newBuilder)
      (.version HttpClient$Version/HTTP_1_1)
      (.connectTimeout (Duration/ofSeconds 10))
      .build))

(def real-addresses
  "Maps advertised addresses to real ones, both as host:port. In some tests, a server advertises an unused port or a relay
  instead of its real address. The harness uses this map to follow redirects directly to the server."
  (atom {}))

(def authorization
  "An atom with the Authorization header for the harness's requests. It holds nil if the current run uses no authentication."
  (atom nil))

(defn- elsewhere
  "Returns a copy of the request, addressed to the redirect's target. Redirects are followed manually because of a bug in JDK
  17's HttpClient: after a redirect, the original request's timeout still fires, and closes a connection that another request
  may be using."
  ^HttpRequest [^HttpRequest request ^HttpResponse response]
  (let [every-header (reify BiPredicate (test [_ _ _] true))
        target (.resolve (.uri request) ^String (.get (.firstValue (.headers response) "Location")))
        address (.getAuthority target)]
    (-> (HttpRequest/newBuilder request every-header)
        (.uri (URI/create (str/replace-first (str target) address (@real-addresses address address))))
        .build)))

(defn exchange!
  "Sends a request and follows redirects. Returns a map with :status, :header (a function from header name to value), :bytes
  (the raw body) and :body (the parsed body, if it is JSON)."
  [method url {:keys [headers body]}]
  (let [publisher (if body (HttpRequest$BodyPublishers/ofString body) (HttpRequest$BodyPublishers/noBody))
        builder (-> (HttpRequest/newBuilder (URI/create url))
                    (.method method publisher)
                    (.timeout (Duration/ofMillis (* 5/4 *timeout-ms*))))]
    (doseq [[header value] (assoc headers "Authorization" @authorization) :when value]
      (.header ^HttpRequest$Builder builder header value))
    (loop [request (.build ^HttpRequest$Builder builder), redirects 0]
      (let [response (.send http request (HttpResponse$BodyHandlers/ofByteArray))
            headers (.headers response)]
        (if (and (= 307 (.statusCode response)) (< redirects redirects-max))
          (recur (elsewhere request response) (inc redirects))
          {:status (.statusCode response)
           :header (fn [header] (.orElse (.firstValue headers header) nil))
           :bytes (.body response)
           :body (when (str/includes? (.orElse (.firstValue headers "Content-Type") "") "json")
                   (json/read-str (String. ^bytes (.body response) "UTF-8") :key-fn keyword))})))))

(defn- outcome
  "Classifies an error response as a failed condition, a definite failure or an unknown outcome."
  [{:keys [status body]}]
  (let [error (keyword (:code body (str "status-" status)))]
    (cond
      (= 412 status) {:type :ok, :conflict true, :mod-revision (:modRevision body 0)}
      (= "not_applied" (:outcome body)) {:type :fail, :error error}
      :else {:type :info, :error error})))

(defn- versions
  "Extracts a key's version and revisions from a response body."
  [{:keys [version createRevision modRevision]}]
  {:version version, :create-revision createRevision, :mod-revision modRevision})

(defn- understand
  "Converts an HTTP response to the result of a call."
  [{:keys [f]} {:keys [status body header] :as answer}]
  (let [revision (some-> (header "Kv-Revision") parse-long)
        seen (cond
               (and (= :get f) (= 200 status)) (assoc (versions body) :type :ok, :found (:value body))
               (and (= :get f) (= "key_not_found" (:code body))) {:type :ok, :found nil}
               (and (= :put f) (#{200 201} status)) (assoc (versions body) :type :ok)
               (and (= :delete f) (= 200 status)) {:type :ok, :deleted (:deleted body)}
               (and (= :append f) (= 201 status)) (assoc (versions body) :type :ok :key (:key body))
               (and (= :txn f) (= 200 status)) {:type :ok, :succeeded (:succeeded body), :results (:results body)}
               (and (= :page f) (= 200 status)) (assoc (select-keys body [:items :cursor]) :type :ok)
               :else (outcome answer))]
    (cond-> seen
      revision (assoc :revision revision)
      (header "Raft-Node") (assoc :node (header "Raft-Node"))
      (= :get f) (assoc :consistency (header "Raft-Consistency")))))

(defn answer-or-error
  "Calls `ask` and returns its result. On an I/O error, returns a map with an :error and a :type instead. The :type is :fail
  if no connection was established, and otherwise :info."
  [ask]
  (try
    (ask)
    (catch HttpConnectTimeoutException _ {:type :fail, :error :no-connection})
    (catch ConnectException _ {:type :fail, :error :refused})
    (catch IOException lost {:type :info, :error (keyword (.getSimpleName (class lost)))})))

(defn- remember!
  "Merges a call with its result, and returns the merged map. Also records that map in *calls*, without :items and :results.
  A read has no effect, so a read with an unknown outcome counts as failed."
  [call start answer]
  (let [done (merge call answer {:start start, :end (history/now)})
        done (if (and (#{:get :page} (:f call)) (= :info (:type done))) (assoc done :type :fail) done)]
    (some-> *calls* (swap! conj (dissoc done :items :results)))
    done))

(defn- call!
  "Makes the call, and returns it merged with its result. Throws an ex-info with :type and :error if the result's :type is
  not :ok."
  [server call request]
  (let [start (history/now)
        done (remember! call start (answer-or-error #(if (fn? server) (server call) (understand call (request)))))]
    (when (not= :ok (:type done))
      (throw (ex-info (str "no answer to " call) done)))
    done))

(defn request!
  "Sends a request without recording it as a call, and returns the response body. On failure, throws an ex-info with :type
  and :error."
  [server method path {:keys [body headers]}]
  (let [{:keys [status] :as answer}
        (answer-or-error #(exchange! method (str server path) {:headers headers, :body (some-> body json/write-str)}))]
    (if (and status (<= 200 status 299))
      (:body answer)
      (throw (ex-info (str "no success: " method " " path) (if status (outcome answer) answer))))))

(defn url
  "Returns the URL of a key at a server."
  [server key]
  (str server "/v1/kv/" (URLEncoder/encode ^String key "UTF-8") "?timeout=" *timeout-ms* "ms"))

(defn get
  "Reads a key. In the result, :found is the key's value, or nil if the key does not exist. The default consistency is
  linearizable."
  ([server key] (get server key "linearizable"))
  ([server key consistency]
   (call! server {:f :get, :key key, :asked consistency}
          #(exchange! "GET" (str (url server key) "&consistency=" consistency) {}))))

(defn put!
  "Writes a key. With :if-match, the key must have that mod revision. With :if-none-match, the key must not exist. With an
  :idempotency-key, the call is safe to retry."
  ([server key value] (put! server key value {}))
  ([server key value {:keys [if-match if-none-match idempotency-key] :as conditions}]
   (call! server (merge {:f :put, :key key, :value value} conditions)
          #(exchange! "PUT" (url server key)
                      {:body value
                       :headers {"If-Match" (when if-match (str \" if-match \"))
                                 "If-None-Match" (when if-none-match "*")
                                 "Idempotency-Key" idempotency-key}}))))

(defn swap-value!
  "Reads a key and writes (f value) by compare-and-set. Returns the write's call, or nil on a conflict or if f returns nil."
  [server key f]
  (let [{:keys [found mod-revision]} (get server key)
        next-value (f found)]
    (when next-value
      (let [written (put! server key next-value (if found {:if-match mod-revision} {:if-none-match true}))]
        (when-not (:conflict written)
          written)))))

(defn batch!
  "Sends several calls, either all puts or all gets, in one request. Returns a vector of the calls, each merged with its
  result."
  [server calls]
  (let [start (history/now)
        operations (map #(assoc (select-keys % [:key :value]) :op (:f %)) calls)
        result (fn [header call {:keys [status modRevision] :as body}]
                 (let [revision (if (= :put (:f call)) (str modRevision) (header "Kv-Revision"))]
                   (understand call {:status status, :body body, :header {"Kv-Revision" revision}})))
        answers (answer-or-error
                 #(let [{:keys [status body header] :as answer}
                        (exchange! "POST" (str server "/v1/batch?timeout=" *timeout-ms* "ms")
                                   {:body (json/write-str {:operations operations})})]
                    (if (= 200 status)
                      (mapv (partial result header) calls (:results body))
                      (outcome answer))))]
    (mapv #(remember! %1 start %2) calls (if (map? answers) (repeat answers) answers))))

(defn delete!
  "Deletes a key, if it exists."
  [server key]
  (call! server {:f :delete, :key key} #(exchange! "DELETE" (url server key) {})))

(defn append!
  "Writes a value under a new key, which consists of the prefix and this write's revision. The result has that key as :key."
  [server prefix value]
  (call! server {:f :append, :prefix prefix, :value value}
         #(exchange! "POST" (url server prefix) {:body value})))

(defn txn!
  "Runs a transaction with :if, :then and :else as in POST /v1/txn. The result has :succeeded and :results. :results has one
  entry per operation of the executed branch."
  [server txn]
  (call! server (assoc txn :f :txn)
         #(exchange! "POST" (str server "/v1/txn?timeout=" *timeout-ms* "ms") {:body (json/write-str txn)})))

(defn page
  "Reads one page of the keys under the prefix, at a single revision. The result has the page's entries as :items. If the
  result has a :cursor, pass that cursor to get the next page."
  ([server prefix limit] (page server prefix limit nil))
  ([server prefix limit cursor]
   (call! server {:f :page, :prefix prefix, :limit limit, :after cursor}
          #(exchange! "GET"
                      (str server "/v1/kv?limit=" limit "&timeout=" *timeout-ms* "ms&prefix="
                           (URLEncoder/encode ^String prefix "UTF-8")
                           (when cursor (str "&cursor=" cursor)))
                      {}))))

(defn listing
  "Reads all keys under :prefix at one revision, in pages of :limit keys. With :scan?, the pages can have different
  revisions, and the result has none. Only the Java client makes this call."
  [java-client query]
  (call! java-client (assoc query :f :listing) nil))

(defn scan
  "Reads all keys under the prefix, page by page. Returns a map from key to value."
  [server prefix]
  (loop [found {}, cursor nil]
    (let [{:keys [items cursor]} (page server prefix 1000 cursor)
          found (into found (map (juxt :key :value)) items)]
      (if cursor
        (recur found cursor)
        found))))
