(ns jepsen.balsa.net.nginx
  "Runs nginx with its default settings as a proxy between all clients and the servers. If a server dies before it responds
  to a PUT or DELETE, nginx resends the request to the next server."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.db :as db])
  (:import (io.balsa.process Ports)
           (java.net URI)))

(defn- configuration
  "Returns an nginx configuration that proxies this port to all nodes. nginx runs as a single foreground process, and writes
  files only below its prefix directory."
  [{:keys [nodes nginx-directives] :as test} port]
  (str "daemon off; master_process off; pid pid; events {}\n"
       "http {\n"
       (str/join (for [kind ["client_body" "proxy" "fastcgi" "uwsgi" "scgi"]] (str "  " kind "_temp_path temp;\n")))
       "  log_format attempts '$msec $request -> $upstream_status -> $status';\n"
       "  access_log access.log attempts;\n"
       "  upstream balsa {\n"
       (str/join (for [node nodes] (str "    server " (.getAuthority (URI/create (db/client-url test node))) ";\n")))
       "  }\n"
       "  server { listen 127.0.0.1:" port "; location / { proxy_pass http://balsa; " nginx-directives "} }\n"
       "}\n"))

(defn- await-start
  "Waits until nginx is listening, as shown by the existence of its PID file. Throws if nginx exits first."
  [^Process process prefix]
  (while (not (.exists (io/file prefix "pid")))
    (when-not (.isAlive process)
      (throw (ex-info (str "nginx did not start: " (slurp (io/file prefix "error.log"))) {})))
    (Thread/sleep 20)))

(defn with-nginx
  "Starts nginx, adds :nginx-url to the test, and calls (f test). Then stops nginx, and returns the result of f. The logs of
  nginx stay in the run's directory."
  [{:keys [dir] :as test} f]
  (let [prefix (io/file dir "nginx")
        port (Ports/free)
        file (doto (io/file prefix "nginx.conf") io/make-parents (spit (configuration test port)))
        ^java.util.List command ["nginx" "-p" (str prefix) "-e" "error.log" "-c" (str file)]
        process (.start (.inheritIO (ProcessBuilder. command)))
        hook (Thread. #(.destroyForcibly process))]
    (.addShutdownHook (Runtime/getRuntime) hook)
    (try
      (await-start process prefix)
      (f (assoc test :nginx-url (str "http://127.0.0.1:" port)))
      (finally
        (.waitFor (.destroyForcibly process))
        (.removeShutdownHook (Runtime/getRuntime) hook)))))
