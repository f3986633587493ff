(ns jepsen.balsa.etcd.gateway
  "A client for the etcd port's JSON gateway. The client's results have the same form as those of jepsen.balsa.kv and
  jepsen.balsa.stream, so that the same checkers apply."
  (:require [clojure.data.json :as json]
            [clojure.string :as str]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.stream :as stream])
  (:import (clojure.lang ExceptionInfo)
           (java.util Base64)))

(def ^:private not-applied
  "Each of these errors guarantees that a write had no effect."
  #{"etcdserver: no leader" "etcdserver: too many requests" "etcdserver: not capable"
    "etcdserver: requested lease not found"})

(defn- encode
  "Encodes text as base64."
  [^String text]
  (.encodeToString (Base64/getEncoder) (.getBytes text "UTF-8")))

(defn- decode
  "Decodes base64 to text."
  [^String base64]
  (String. (.decode (Base64/getDecoder) base64) "UTF-8"))

(defn- number
  "Parses a 64-bit number from a gateway response. The gateway encodes such numbers as strings and omits zeros, so nil is
  parsed as 0."
  [text]
  (if text (parse-long text) 0))

(defn- revision
  "Returns the revision in a response's header."
  [response]
  (number (get-in response [:header :revision])))

(defn- item
  "Converts an etcd key-value pair to the field names of the native API."
  [{:keys [key value version create_revision mod_revision]}]
  {:key (decode key), :value (some-> value decode), :version (number version)
   :createRevision (number create_revision), :modRevision (number mod_revision)})

(defn- post!
  "Returns the body of a successful response. Otherwise throws an ex-info with :type and :error."
  [url path request]
  (let [{:keys [status body] :as answer}
        (kv/answer-or-error #(kv/exchange! "POST" (str url "/v3/" path)
                                           {:body (json/write-str request)
                                            :headers {"Grpc-Timeout" (str kv/*timeout-ms* "m")}}))
        message (or (:message body) (:message (:error body)))]
    (cond
      (nil? status) (throw (ex-info (str "no response to " path) answer))
      (and (= 200 status) (nil? message)) body
      :else (throw (ex-info (str path " failed")
                            {:type (if (not-applied message) :fail :info)
                             :error (keyword (str/replace (or message (str "status " status)) #"\W+" "-"))})))))

(defn- prefix-range
  "Returns the etcd key range for a prefix. The prefix must be ASCII. An empty prefix selects all keys."
  [prefix]
  (if (empty? prefix)
    {:key (encode "\u0000"), :range_end (encode "\u0000")}
    {:key (encode prefix), :range_end (encode (str (str/join (butlast prefix)) (char (inc (int (last prefix))))))}))

(defn- txn!
  "Converts a transaction from the native API's form, runs it, and returns etcd's response. Supports gets, puts, and
  conditions on the mod revision."
  [url {conditions :if, :keys [then else]}]
  (let [operation (fn [{:keys [get put]}]
                    (if get
                      {:request_range {:key (encode (:key get))}}
                      {:request_put {:key (encode (:key put)), :value (encode (:value put)), :prev_kv true}}))]
    (post! url "kv/txn" {:compare (for [{:keys [key modRevision]} conditions]
                                    {:key (encode key), :target "MOD", :result "EQUAL", :mod_revision modRevision})
                         :success (map operation then)
                         :failure (map operation else)})))

(defn- found
  "Returns the first key-value pair of a range response, or nil."
  [response]
  (some-> response :kvs first item))

(defn- written
  "Returns the result of a put at revision `at`. etcd's response lacks the key's new version and create revision, so this
  function derives them from the previous key-value pair."
  [at {:keys [prev_kv]}]
  (let [{:keys [version createRevision] :or {version 0, createRevision at}} (some-> prev_kv item)]
    {:revision at, :version (inc version), :create-revision createRevision, :mod-revision at}))

(defn- put!
  "Writes a key, and returns the result. A conditional write uses a transaction, and its result has :conflict true if the
  condition fails."
  [url {:keys [key value if-match if-none-match]}]
  (if (or if-match if-none-match)
    (let [{[result] :responses, :as response} (txn! url {:if [{:key key, :modRevision (or if-match 0)}]
                                                         :then [{:put {:key key, :value value}}]
                                                         :else [{:get {:key key}}]})]
      (if (:succeeded response)
        (written (revision response) (:response_put result))
        {:conflict true, :revision (revision response), :mod-revision (:modRevision (found (:response_range result)) 0)}))
    (let [response (post! url "kv/put" {:key (encode key), :value (encode value), :prev_kv true})]
      (written (revision response) response))))

(defn- perform!
  "Performs a call, and returns its result. If the call fails, throws an ex-info with :type and :error."
  [url {:keys [f key prefix] :as call}]
  (case f
    :get (let [response (post! url "kv/range" {:key (encode key)})
               {:keys [value version createRevision modRevision]} (found response)]
           {:revision (revision response), :found value
            :version version, :create-revision createRevision, :mod-revision modRevision})
    :put (put! url call)
    :delete (let [response (post! url "kv/deleterange" {:key (encode key)})]
              {:revision (revision response), :deleted (number (:deleted response))})
    :txn (let [response (txn! url call)]
           {:revision (revision response), :succeeded (boolean (:succeeded response))
            :results (mapv (comp found :response_range) (:responses response))})
    :page (let [response (post! url "kv/range" (prefix-range prefix))]
            {:revision (revision response), :items (map item (:kvs response))})))

(defn server
  "Returns a function that makes calls through the gateway at this URL. The function can be passed as the `server` argument
  to the functions of jepsen.balsa.kv."
  [url]
  (fn [call]
    (try
      (assoc (perform! url call) :type :ok)
      (catch ExceptionInfo failure (ex-data failure)))))

(defn put-with-lease!
  "Grants a lease, and writes a key that is attached to the lease. Returns the lease ID."
  [url key value ttl-ms]
  (let [{lease :ID} (post! url "lease/grant" {:TTL (quot ttl-ms 1000)})]
    (post! url "kv/put" {:key (encode key), :value (encode (str value)), :lease lease})
    lease))

(defn keep-alive!
  "Renews a lease. Throws an ex-info with :type and :error if the request fails or the lease does not exist. etcd reports a
  missing lease as a TTL of 0."
  [url lease]
  (when (zero? (number (get-in (post! url "lease/keepalive" {:ID lease}) [:result :TTL])))
    (throw (ex-info "the lease has ended" {:type :fail, :error :lease-not-found}))))

(defn- progress
  "Returns a progress event. The event states that all changes up to revision `at` were delivered."
  [at]
  {:type "progress", :revision at, :whole true})

(defn events
  "Converts an etcd watch response to events in the form of jepsen.balsa.stream. The last change of each revision in the
  response is marked :whole, because an etcd client assumes that a response contains only complete revisions. A watch may
  resume after any :whole event. If from-now? is true, etcd's confirmation of a new watch becomes a progress event."
  [from-now? {:keys [created canceled compact_revision], changes :events, :as response}]
  (cond
    compact_revision [{:type "compacted"}]
    (or canceled (nil? response)) []
    created (when from-now? [(progress (revision response))])
    (empty? changes) [(progress (revision response))]
    :else (let [items (map (comp item :kv) changes)]
            (map (fn [{:keys [modRevision] :as change} following]
                   (assoc change :type "change", :revision modRevision, :whole (not= modRevision (:modRevision following))))
                 items
                 (concat (rest items) [nil])))))

(defn watch
  "Like jepsen.balsa.stream/watch, but for at most one selector. An etcd watch cannot send the existing keys, so if `after`
  is nil, this function first lists them with a range read. If `form` is :poll, the listing is skipped, because a native long
  poll does not send the existing keys either."
  [url [selector] after form until]
  (let [[kind text] (some-> selector (str/split #"="))
        selected (if (= "key" kind) {:key (encode text)} (prefix-range text))]
    (try
      (let [listing (when-not (or after (= :poll form)) (post! url "kv/range" selected))
            after (if listing (revision listing) after)
            requests [{:create_request (assoc selected :start_revision (if after (inc after) 0), :progress_notify true)}
                      {:progress_request {}}]
            lines (stream/lines (str url "/v3/watch") {} (assoc until :body (str/join (map json/write-str requests))))]
        (concat (for [pair (:kvs listing)] (assoc (item pair) :type "change"))
                (when listing [(progress after)])
                (mapcat #(events (nil? after) (:result (json/read-str % :key-fn keyword))) lines)))
      (catch ExceptionInfo _ []))))

(defn add-user!
  "Creates a user with this password, and grants the user permission to read and write all keys."
  [url {:keys [user password]}]
  (post! url "auth/role/add" {:name user})
  (post! url "auth/role/grant" {:name user, :perm {:permType "READWRITE", :key (encode "\0"), :range_end (encode "\0")}})
  (post! url "auth/user/add" {:name user, :password password})
  (post! url "auth/user/grant" {:user user, :role user}))
