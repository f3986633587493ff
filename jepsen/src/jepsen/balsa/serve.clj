(ns jepsen.balsa.serve
  "A web server for browsing test results. It serves directory listings and files, on 127.0.0.1 only."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (com.sun.net.httpserver HttpExchange HttpHandler HttpServer)
           (java.io File)
           (java.net InetAddress InetSocketAddress)))

(def ^:private content-types
  {"html" "text/html", "svg" "image/svg+xml"})

(defn- verdict
  "Returns the verdict of the run in a directory as text, or an empty string if the directory has no results."
  [^File directory]
  (let [results (io/file directory "results.edn")]
    (if (.isFile results)
      (str " " (:valid? (edn/read-string (slurp results))))
      "")))

(defn- listing
  "Returns an HTML listing of a directory. The entries are sorted by name in descending order, so the newest run of a test
  comes first."
  [^File directory]
  (str "<!doctype html><meta charset=utf-8><title>" (.getName directory) "</title><ul>"
       (str/join (for [^File file (reverse (sort (.listFiles directory)))
                       :let [path (str (.getName file) (when (.isDirectory file) "/"))]]
                   (str "<li><a href='" path "'>" path "</a>" (verdict file))))
       "</ul>"))

(defn- answer!
  "Responds with a file or a directory listing, or with 404 if the path does not exist or is outside the root."
  [^File root ^HttpExchange exchange]
  (let [file (.getCanonicalFile (io/file root (subs (.getPath (.getRequestURI exchange)) 1)))
        inside? (.startsWith (.toPath file) (.toPath root))
        [status type body] (cond
                             (not (and inside? (.exists file))) [404 "text/plain" (.getBytes "not found")]
                             (.isDirectory file) [200 "text/html" (.getBytes ^String (listing file) "UTF-8")]
                             :else [200
                                    (content-types (last (str/split (.getName file) #"\.")) "text/plain")
                                    (java.nio.file.Files/readAllBytes (.toPath file))])]
    (.set (.getResponseHeaders exchange) "Content-Type" (str type "; charset=utf-8"))
    (.sendResponseHeaders exchange status (alength ^bytes body))
    (with-open [out (.getResponseBody exchange)]
      (.write out ^bytes body))))

(defn start!
  "Serves the directory on the port, or on any free port if `port` is 0. Returns the server."
  ^HttpServer [directory port]
  (let [root (.getCanonicalFile (io/file directory))
        server (HttpServer/create (InetSocketAddress. (InetAddress/getLoopbackAddress) (int port)) 0)]
    (.createContext server "/" (reify HttpHandler (handle [_ exchange] (answer! root exchange))))
    (.start server)
    server))

(defn serve!
  "Serves store/ until the process is terminated."
  [port]
  (.mkdirs (io/file "store"))
  (let [server (start! "store" port)]
    (println (str "http://127.0.0.1:" (.getPort (.getAddress server)) "/"))
    @(promise)))
