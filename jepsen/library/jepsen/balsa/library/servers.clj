(ns jepsen.balsa.library.servers
  "Runs Balsa on the remote nodes that the Jepsen library manages, and checks the servers' logs. A node's PID file exists for
  as long as its server is expected to be running."
  (:require [clojure.string :as str]
            [jepsen [control :as c] [db :as db] [store :as store] [util :as util]]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.db :as cluster]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.launch :as launch]
            [jepsen.control.util :as cu]
            [jepsen.os.debian :as debian])
  (:import (io.balsa.testkit FailureMonitor)))

(def ^:private directory "/opt/balsa")
(def ^:private pidfile (str directory "/pid"))
(def ^:private logfile (str directory "/server.log"))

(defn- peers
  "Returns the value of --peers. The server IDs are n1, n2, … in the order of --nodes."
  [{:keys [nodes]}]
  (str/join "," (map-indexed #(str "n" (inc %1) "=" %2 ":9081") nodes)))

(defn- signal!
  "Sends a signal to this node's server. Uses the PID, because a process name pattern may match nothing."
  [signal]
  (c/su (c/exec :kill signal (str/trim (c/exec :cat pidfile)))))

(defn- gone?
  "Returns whether the server's process has exited."
  []
  (= "gone" (c/su (c/exec :bash :-c (str "kill -0 $(cat " pidfile ") 2>/dev/null && echo alive || echo gone")))))

(defn- log-crash!
  "Appends an error to the server's log if the server has exited although the nemesis did not kill it."
  []
  (when (and (cu/exists? pidfile) (gone?))
    (c/su (c/exec :echo (str (java.time.Instant/now) " ERROR [jepsen] the server exited unexpectedly") :>> logfile)
          (c/exec :rm pidfile))))

(defn await-ready!
  "Waits until the server knows a leader. Until then, client requests would only fail, and so would test nothing."
  [url]
  (util/await-fn #(when (not= 200 (:status (kv/exchange! "GET" (str url "/readyz") {})))
                    (throw (ex-info "not ready" {})))
                 {:log-message (str "waiting for " url), :timeout 120000}))

(defrecord Balsa [server-args]
  db/DB
  (setup! [this {:keys [jar urls] :as test} node]
    (debian/install [:openjdk-25-jre-headless])
    (c/su (c/exec :mkdir :-p directory))
    (c/upload jar (str directory "/kv-server.jar"))
    (db/start! this test node)
    (await-ready! (urls node)))
  (teardown! [_ _ _]
    (c/su (cu/stop-daemon! pidfile)
          (c/exec :rm :-rf directory)))

  db/Kill
  (start! [_ {:keys [nodes] :as test} node]
    (log-crash!)
    (c/su (apply cu/start-daemon! {:chdir directory, :logfile logfile, :pidfile pidfile}
                 "/usr/bin/java" :-jar "kv-server.jar" "server"
                 "--id" (str "n" (inc (.indexOf ^java.util.List nodes node))) "--data-dir" "data"
                 "--http" (str node ":8081") "--raft" (str node ":9081") "--peers" (peers test)
                 "--allow-unauthenticated"
                 (concat launch/frequent-compaction server-args))))
  (kill! [_ _ _]
    (log-crash!)
    (when-not (gone?)
      (signal! :-KILL)
      (while (not (gone?))
        (Thread/sleep 10))
      (c/su (c/exec :rm pidfile))
      :killed))

  db/Pause
  (pause! [_ _ _] (when-not (gone?) (signal! :-STOP) :paused))
  (resume! [_ _ _] (when-not (gone?) (signal! :-CONT)))

  db/Primary
  (setup-primary! [_ _ _])
  (primaries [_ {:keys [nodes] :as test}]
    [(or (cluster/leader test) (rand-nth nodes))]) ; Without a leader, a fault must still hit a node.

  db/LogFiles
  (log-files [_ _ _]
    (log-crash!)
    [logfile]))

(defn check-crashes
  "Returns an invalid result if a downloaded log shows a failure. Throws if a log is missing; the library reports such an
  exception as an :unknown result."
  [{:keys [nodes] :as test} _history]
  (crashes/verdict (for [node nodes, failure (FailureMonitor/inLog (slurp (store/path test node "server.log")) [])]
                     [node failure])))
