(ns jepsen.balsa.kv-test
  "Tests how each response, or the lack of one, determines the outcome of a call."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.client :as client]
            [jepsen.balsa.kv :as kv])
  (:import (com.sun.net.httpserver HttpExchange HttpHandler HttpServer)
           (java.net InetAddress InetSocketAddress ServerSocket)))

(defn- answering
  "Starts a server that responds to every request with this status, headers and JSON body. If the status is nil, the server
  closes the connection instead."
  ^HttpServer [status headers ^String body]
  (let [server (HttpServer/create (InetSocketAddress. (InetAddress/getLoopbackAddress) 0) 0)]
    (.createContext server "/"
                    (reify HttpHandler
                      (handle [_ exchange]
                        (when status
                          (doseq [[header value] (merge {"Content-Type" "application/json"} headers)]
                            (.set (.getResponseHeaders ^HttpExchange exchange) header value))
                          (.sendResponseHeaders exchange status (count body))
                          (.write (.getResponseBody exchange) (.getBytes body)))
                        (.close exchange))))
    (.start server)
    server))

(defn- url
  "Returns the server's base URL."
  [^HttpServer server]
  (str "http://127.0.0.1:" (.getPort (.getAddress server))))

(defn- calls
  "Runs (ask url) against a server that returns the given status, headers and body. Returns the recorded call, with the
  operation's type as :op."
  [ask status headers body]
  (let [server (answering status headers body)]
    (try
      (let [asked (reify client/Client
                    (open! [this _ _] this)
                    (invoke! [_ _ op] (ask (url server)) (assoc op :type :ok)))
            {:keys [type calls]} (binding [kv/*timeout-ms* 60000] ; The machine may be busy.
                                   (client/complete! asked {} {:f :test}))]
        (assoc (select-keys (first calls) [:type :error :conflict :revision :mod-revision :found :succeeded]) :op type))
      (finally (.stop server 0)))))

(deftest answers-to-a-write
  (are [seen status headers body] (= seen (calls #(kv/put! % "k" "v") status headers body))
    {:type :ok, :revision 7, :mod-revision 7, :op :ok}
    201 {"Kv-Revision" "7"} "{\"version\":1,\"createRevision\":7,\"modRevision\":7}"

    {:type :ok, :conflict true, :revision 9, :mod-revision 4, :op :ok}
    412 {"Kv-Revision" "9"} "{\"code\":\"precondition_failed\",\"outcome\":\"not_applied\",\"modRevision\":4}"

    {:type :fail, :error :no_leader, :op :fail}
    503 {} "{\"code\":\"no_leader\",\"outcome\":\"not_applied\"}"

    {:type :info, :error :commit_timeout, :op :info}
    504 {} "{\"code\":\"commit_timeout\",\"outcome\":\"unknown\"}"

    {:type :info, :error :status-500, :op :info}
    500 {} "{}"

    {:type :info, :error :IOException, :op :info}
    nil {} ""))

(deftest answers-to-a-read
  (are [seen status headers body] (= seen (calls #(kv/get % "k") status headers body))
    {:type :ok, :found "v", :revision 7, :mod-revision 5, :op :ok}
    200 {"Kv-Revision" "7"} "{\"value\":\"v\",\"version\":1,\"createRevision\":5,\"modRevision\":5}"

    {:type :ok, :found nil, :revision 7, :op :ok}
    404 {"Kv-Revision" "7"} "{\"code\":\"key_not_found\",\"outcome\":\"not_applied\"}"

    {:type :fail, :error :read_timeout, :op :fail}
    504 {} "{\"code\":\"read_timeout\",\"outcome\":\"unknown\"}"

    {:type :fail, :error :IOException, :op :fail}
    nil {} ""))

(deftest answers-to-a-transaction
  (are [seen status headers body] (= seen (calls #(kv/txn! % {:then [{:incr {:key "k", :by 1}}]}) status headers body))
    {:type :ok, :succeeded false, :revision 7, :op :ok}
    200 {"Kv-Revision" "7"} "{\"succeeded\":false,\"revision\":7,\"results\":[]}"

    {:type :fail, :error :not_a_number, :op :fail}
    409 {} "{\"code\":\"not_a_number\",\"outcome\":\"not_applied\"}"

    {:type :info, :error :IOException, :op :info}
    nil {} ""))

(deftest a-redirect-is-followed
  (let [leader (answering 201 {"Kv-Revision" "3"} "{\"version\":1,\"createRevision\":3,\"modRevision\":3}")]
    (try
      (is (= {:type :ok, :revision 3, :mod-revision 3, :op :ok}
             (calls #(kv/put! % "k" "v") 307 {"Location" (str (url leader) "/v1/kv/k")} "{}")))
      (finally (.stop leader 0)))))

(deftest where-nobody-listens-nothing-happened
  (let [port (with-open [socket (ServerSocket. 0 1 (InetAddress/getLoopbackAddress))] (.getLocalPort socket))
        refused (binding [kv/*calls* (atom [])]
                  (is (thrown? clojure.lang.ExceptionInfo (kv/put! (str "http://127.0.0.1:" port) "k" "v")))
                  (first @kv/*calls*))]
    (is (= [:fail :refused] ((juxt :type :error) refused)))))
