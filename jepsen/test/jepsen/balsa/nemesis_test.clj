(ns jepsen.balsa.nemesis-test
  "Tests how the nemesis detects paused processes, and handles servers that have exited."
  (:require [clojure.java.shell :as shell]
            [clojure.test :refer [deftest is]]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.nemesis :as nemesis])
  (:import (io.balsa.testkit ServerProcess)
           (java.io File)
           (java.nio.file Files)))

(defn- signal!
  "Sends a signal to the process."
  [^Process process signal]
  (shell/sh "sh" "-c" (str "kill " signal " " (.pid process))))

(deftest a-process-is-stopped-until-it-goes-on
  (if-not (Files/isReadable (.toPath (File. "/proc/self/stat")))
    (println "SKIPPED: detecting a stopped process needs Linux's /proc")
    (let [process (.exec (Runtime/getRuntime) "sleep 600")
          stopped? #(nemesis/stopped? (.pid process))]
      (try
        (is (not (stopped?)))
        (signal! process "-STOP")
        (is (nemesis/stops? (.pid process)))
        (signal! process "-CONT")
        (is (not (stopped?)))
        (finally (.destroyForcibly process))))))

(deftest a-server-that-halts-just-before-a-signal-does-not-end-the-run
  (let [server (doto (ServerProcess. "n1" 0 ["true"] [] (.toPath (File. "/dev/null"))) .start .awaitExit)
        test {:nodes ["n1"], :db {:processes (atom {"n1" server})}}]
    (with-redefs [db/alive? (constantly true)
                  db/leader (constantly "n1")]
      (is (= {:f :resume} (nemesis/invoke! test {:f :resume})))
      (is (= {:f :pause, :value [], :proof {}} (nemesis/invoke! test {:f :pause}))))
    (is (not (nemesis/stopped? (.pid server))))))
