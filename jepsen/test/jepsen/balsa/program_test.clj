(ns jepsen.balsa.program-test
  "Tests that a program's responses are separated from its log output."
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa.program :as program]))

(defn -main
  "Prints :ready, and then echoes each input line. Before each response, writes a log line to System/out as a library might."
  []
  (loop [answer (pr-str :ready)]
    (when answer
      (.println System/out "2026-01-01T00:00:00.000Z WARN  a lease was lost")
      (println answer)
      (recur (read-line)))))

(deftest a-program-that-logs
  (let [program (program/start! {:urls ["http://127.0.0.1"]} "n1" "jepsen.balsa.program-test")]
    (try
      (is (= [:take 1] (program/ask! program [:take 1])))
      (finally
        (program/kill! program)))
    (is (not (program/alive? program)))))
