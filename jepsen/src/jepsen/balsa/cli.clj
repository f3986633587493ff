(ns jepsen.balsa.cli
  "The command line: jepsen/run COMMAND. Exits with 0 if the result is valid, 1 if it is invalid, and 2 if the result is
  unknown or the test did not run."
  (:require [clojure.java.io :as io]
            [clojure.pprint :as pprint]
            [clojure.string :as str]
            [clojure.tools.cli :as tools]
            [jepsen.balsa.checker :as checker]
            [jepsen.balsa.controls :as controls]
            [jepsen.balsa.core :as core]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.obstacles :as obstacles]
            [jepsen.balsa.progress :as progress]
            [jepsen.balsa.serve :as serve]
            [jepsen.balsa.tests :as tests])
  (:import (io.balsa.process PortRange)))

(defn- names
  "Returns the keys of a map as a sorted, comma-separated string."
  [options]
  (str/join ", " (sort (map name (keys options)))))

(defn- parse-nemesis
  "Parses a comma-separated list of fault names into a vector of keywords. Returns an empty vector for \"none\"."
  [text]
  (if (= "none" text) [] (mapv keyword (str/split text #","))))

(defn- number
  "Returns the specification of an option that takes an integer from 1 to `most`."
  [flag what default most]
  [nil flag what :default default :parse-fn parse-long
   :validate [#(and % (<= 1 % most)) (str "must be 1 to " most)]])

(def ^:private fault-names (merge nemesis/faults tests/fault-groups))

(def ^:private options
  [["-w" "--workload NAME" (str "Client workload: " (names tests/workloads))
    :default "register" :validate [tests/workloads (str "must be one of " (names tests/workloads))]]
   [nil "--nemesis FAULTS" (str "Faults to inject, up to two at a time: none, or a comma-separated list of "
                                (names fault-names))
    :default [:kill :partition] :default-desc "kill,partition"
    :parse-fn parse-nemesis
    :validate [#(every? (set (keys fault-names)) %) (str "must be none or a comma-separated list of " (names fault-names))]]
   [nil "--client KIND" "How a key workload calls the servers: http, or java for Java clients that five threads share"
    :id :client-kind :default "http" :validate [#{"http" "java"} "must be http or java"]]
   [nil "--lasting" "Let every second fault of each kind last 16 s, as disk faults always do"]
   [nil "--flush-delay MS" "Delay every flush of every server throughout the run (requires a C compiler)"
    :parse-fn parse-long :validate [#(and % (<= 1 % 50)) "must be 1 to 50"]]
   [nil "--flush-stalls PERCENT" "Stall this share of all flushes for 200 ms (requires a C compiler)"
    :parse-fn parse-long :validate [#(and % (<= 1 % 5)) "must be 1 to 5"]]
   (number "--time-limit SECONDS" "Duration of the workload and fault injection" 30 86400)
   (number "--rate OPS" "Total operations per second across all clients" 200 100000)
   (number "--concurrency N" "Number of clients" 10 1000)
   (number "--nodes N" "Number of servers" 3 9)
   [nil "--net KIND" "Partition method: proxies, or netns to drop packets (requires root, ip and nft)"
    :default "proxies" :validate [#{"proxies" "netns"} "must be proxies or netns"]]
   [nil "--via ROUTE" "How the Java client connects: direct, proxy (a TCP load balancer), or nginx (with its defaults)"
    :default "direct" :validate [#{"direct" "proxy" "nginx"} "must be direct, proxy or nginx"]]
   [nil "--without-sessions" "Turn off the Java client's write sessions"]
   [nil "--nginx-directives TEXT" "Add these directives to the location block of --via nginx"]
   [nil "--etcd PROGRAM" "Run a jetcd workload against this etcd executable instead of Balsa (requires --net netns)"
    :validate [#(.canExecute (io/file %)) "must be the absolute path of an executable"]]
   [nil "--jar FILE" "Run the servers from this jar instead of the current build"
    :validate [#(and (.isAbsolute (io/file %)) (.isFile (io/file %))) "must be the absolute path of a file"]]
   [nil "--released-client FILE" "Run the applications of every second node with the Java client in this jar"
    :validate [#(and (.isAbsolute (io/file %)) (.isFile (io/file %))) "must be the absolute path of a file"]]
   [nil "--ports FIRST-LAST" "Ports for servers and proxies, at least 50 (default: BALSA_TEST_PORTS, or 20000-31999)"
    :parse-fn #(PortRange/parse %)]
   [nil "--seed N" "Seed for generating operations and faults (default: random)"
    :parse-fn parse-long :validate [some? "must be an integer"]]
   [nil "--only TEXTS" "Run only the controls whose name contains one of these comma-separated strings"
    :default [""] :default-desc "" :parse-fn #(str/split % #",")
    :validate [#(every? (comp seq controls/matching vector) %) "each text must be part of a control's name"]]
   (number "--port N" "HTTP port for the serve command" 8080 65535)
   ["-h" "--help" "Show this help"]])

(defn- usage
  "Returns the help text."
  [summary]
  (str/join \newline
            ["Usage: jepsen/run COMMAND [OPTIONS]"
             ""
             "  test         run one workload with the selected faults"
             "  test-all     run every native workload with the faults most likely to break it"
             "  test-main    run the main half of those"
             "  test-recipes run the Java client workloads with kills, pauses and partitions, directly and via a proxy"
             "  test-jetcd   run the jetcd workloads with pauses, partitions, restarts and kills"
             "  controls     run servers with planted bugs; each bug must be detected within five minutes"
             "  analyze DIR  check the history of an earlier run again"
             "  serve        start a web server for browsing the results"
             ""
             summary
             ""
             "Exit codes: 0 valid, 1 invalid, 2 unknown. For controls: 0 all bugs detected, 1 a bug was missed."]))

(defn- exit-code
  "Returns the exit code for a verdict."
  [valid?]
  (case valid? true 0, false 1, (:unknown nil) 2))

(defn- report!
  "Prints a summary of the results, and returns the verdict. Also prints the full results if full? is set or the run is
  invalid."
  [test {:keys [valid?] :as results} full?]
  (when (or full? (false? valid?))
    (pprint/pprint results))
  (run! println (progress/counts results))
  (run! println (progress/periods results))
  (println (progress/verdict test results))
  (run! println (progress/reasons test results))
  (run! println (progress/files test))
  valid?)

(defn- test!
  "Runs one test. Returns its verdict, or nil if the test is skipped."
  [opts]
  (let [opts (tests/with-groups-expanded opts)
        {:keys [dir] :as test} (tests/prepare opts)]
    (if-let [obstacle (or (obstacles/obstacle opts) (tests/unfit-fault opts))]
      (println (str "SKIPPED: " (.getName (.getParentFile dir)) ": " obstacle))
      (report! test (core/run-test! (assoc test :progress? true)) false))))

(defn- test-all!
  "Runs each test in `matrix`, a list of [workload faults options]. Returns the worst verdict, ignoring skipped tests.
  Returns :unknown if all tests were skipped."
  [opts matrix]
  (checker/merge-valid
   (remove nil? (mapv (fn [[workload nemesis more]]
                        (test! (assoc (merge opts more) :workload workload :nemesis nemesis)))
                      matrix))))

(defn conflict
  "Returns an error message if the options of a single test are incompatible, and otherwise nil."
  [{:keys [client-kind via workload] :as opts}]
  (cond
    (and (= "java" client-kind) (not-any? #{workload} (conj tests/key-workloads "client-register")))
    (str "--client java needs one of these workloads: " (str/join ", " tests/key-workloads))

    (and (not= "direct" via) (not (tests/java? opts)) (not-any? #{workload} tests/recipes))
    (str "--via " via " needs --client java, or one of these workloads: client-register, " (str/join ", " tests/recipes))

    :else (tests/unfit-fault opts)))

(defn run-command!
  "Runs the command in the arguments, and returns the exit code."
  [args]
  (let [{[command dir :as arguments] :arguments, :keys [errors summary options]} (tools/parse-opts args options)]
    (when-let [ports (:ports options)]
      (System/setProperty PortRange/SETTING (str ports)))
    (cond
      (:help options) (do (println (usage summary)) 0)
      errors (do (run! println errors) 2)
      (and (= ["test"] arguments) (conflict options)) (do (println (conflict options)) 2)
      (and (:etcd options)
           (not (or (= ["test-jetcd"] arguments)
                    (and (= ["test"] arguments) (some #{(:workload options)} etcd/through-jetcd)))))
      (do (println (str "--etcd needs test-jetcd, or one of these workloads: " (str/join ", " etcd/through-jetcd))) 2)
      (= ["test"] arguments) (exit-code (test! options))
      (= ["test-all"] arguments) (exit-code (test-all! options tests/matrix))
      (= ["test-main"] arguments) (exit-code (test-all! options tests/main-matrix))
      (= ["test-recipes"] arguments) (exit-code (test-all! options tests/recipe-matrix))
      (= ["test-jetcd"] arguments) (exit-code (test-all! options tests/jetcd-matrix))
      (= ["controls"] arguments) (if (controls/run-all! options) 0 1)
      (= ["serve"] arguments) (serve/serve! (:port options))
      (and (= "analyze" command) (= 2 (count arguments)) (.isFile (io/file dir "history.edn")))
      (exit-code (report! (tests/stored dir) (tests/analyze dir) true))
      :else (do (println (usage summary)) 2))))

(defn -main
  "Runs the command line. If the harness itself fails, exits with 2 (unknown), so that the failure is not mistaken for a
  verdict."
  [& args]
  (System/exit (try
                 (run-command! args)
                 (catch Throwable failure
                   (.printStackTrace failure)
                   (println (str "the harness failed: " (last (take-while some? (iterate ex-cause failure)))))
                   2))))
