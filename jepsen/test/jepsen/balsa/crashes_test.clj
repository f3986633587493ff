(ns jepsen.balsa.crashes-test
  "Tests crash detection, with shell commands in place of servers."
  (:require [clojure.test :refer [deftest is]]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.history :as history])
  (:import (io.balsa.testkit ServerProcess)
           (java.io File)))

(deftest every-crash-counts-unless-it-is-ignored
  (let [log (doto (File/createTempFile "server" ".log") .deleteOnExit)
        launch (fn [& _] (ServerProcess. "n1" 0 ["sh" "-c" "exit 70"] [] (.toPath log)))
        test {:history (history/recorder), :db (db/cluster {:nodes ["n1"], :launch launch} nil)}
        crash! #(do (db/start! test "n1") (.awaitExit (db/process test "n1")))
        verdict #(do (crashes/record! test) (crashes/checker test @(:history test)))]
    (crashes/monitor! test "n1" (db/process test "n1"))
    (crashes/ignoring test ["n1"] crash!)
    (is (= {:valid? true} (verdict)))
    (crash!)
    (crashes/ignoring test ["n1"] crash!)
    (crashes/ignoring test [] crash!)
    (crash!)
    (crashes/monitor! test "n1" (launch))
    (is (= {:valid? false, :count 3, :failures (repeat 3 ["n1" "exited unexpectedly with code 70"])} (verdict)))))

(deftest only-a-damaged-server-may-report-corruption
  (let [log (doto (File/createTempFile "server" ".log") .deleteOnExit)
        launch (fn [& _] (ServerProcess. "n1" 0 ["true"] [] (.toPath log)))
        test {:history (history/recorder), :db (db/cluster {:nodes ["n1"], :launch launch} nil)}
        failures-after (fn [nodes]
                         (crashes/expect-corruption! test nodes)
                         (spit log "2027-01-01T00:00:00Z ERROR n1 has a corrupt store\n" :append true)
                         (crashes/record! test)
                         (count (crashes/failures @(:history test))))]
    (crashes/monitor! test "n1" (db/process test "n1"))
    (is (= [0 1 2] (mapv failures-after [#{"n1"} #{"n2"} #{}])))))
