(ns jepsen.balsa.cli-test
  "Tests that the command line rejects invalid options before it starts a server."
  (:require [clojure.test :refer [are deftest is]]
            [jepsen.balsa.cli :as cli]))

(defn- rejection
  "Returns the output of a command if its exit code is `code`."
  [code & args]
  (let [exit (atom nil)
        output (with-out-str (reset! exit (cli/run-command! args)))]
    (if (= code @exit) output "")))

(deftest an-invalid-port-range-is-rejected-with-the-reason
  (are [pattern ports] (re-find pattern (rejection 2 "test" "--ports" ports))
    #"must have the form FIRST-LAST" "27000"
    #"must be ascending" "27999-27000"
    #"is too small" "27000-27010"))

(deftest a-text-that-selects-no-control-is-rejected
  (is (re-find #"each text must be part of" (rejection 2 "controls" "--only" "half of the servers,renamed bug"))))
