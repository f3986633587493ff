(ns jepsen.balsa.nemesis-test
  "What proves a fault."
  (:require [clojure.java.shell :as shell]
            [clojure.test :refer [deftest is]]
            [jepsen.balsa.nemesis :as nemesis]))

(defn- signal!
  "Sends a signal to the process."
  [^Process process signal]
  (shell/sh "sh" "-c" (str "kill " signal " " (.pid process))))

(deftest a-process-is-stopped-until-it-goes-on
  (let [process (.exec (Runtime/getRuntime) "sleep 600")
        stopped? #(nemesis/stopped? (.pid process))]
    (try
      (is (not (stopped?)))
      (signal! process "-STOP")
      (is (nemesis/stops? (.pid process)))
      (signal! process "-CONT")
      (is (not (stopped?)))
      (finally (.destroyForcibly process)))))
