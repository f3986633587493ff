(ns jepsen.balsa.crashes-test
  "Crashes of shell scripts in place of servers."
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
    (crashes/ignoring test crash!)
    (is (= {:valid? true} (verdict)))
    (crash!)
    (crashes/ignoring test crash!)
    (crash!)
    (crash!)
    (crashes/monitor! test "n1" (launch))
    (is (= {:valid? false, :count 3, :failures (repeat 3 ["n1" "exited unexpectedly with code 70"])} (verdict)))))
