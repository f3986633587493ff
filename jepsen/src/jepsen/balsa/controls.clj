(ns jepsen.balsa.controls
  "Positive controls. A control is a test run with a planted bug in the server or client. These runs show that the tests can
  detect bugs. Most bugs come from io.balsa.bugs and kv-server/faults. A bug is planted by patching the sources, and putting
  the patched classes before the jar on the class path."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.core :as core]
            [jepsen.balsa.crashes :as crashes]
            [jepsen.balsa.etcd.workloads :as etcd]
            [jepsen.balsa.history :as history]
            [jepsen.balsa.linearizable :as linearizable]
            [jepsen.balsa.obstacles :as obstacles]
            [jepsen.balsa.recipes.bugs :as client-bugs]
            [jepsen.balsa.tests :as tests])
  (:import (io.balsa.bugs Bug Bug$Patch BugZoo)
           (io.balsa.tools.faults PlantedBug PlantedBug$Patch)
           (java.io ByteArrayOutputStream File)
           (javax.tools ToolProvider)))

(def ^:private sources ["../kv-server/src/main/java/io/balsa" "../kv-client/src/main/java/io/balsa"])
(def ^:private test-max-s 100)

(def ^:private search-max-s
  "How long to keep starting new runs in an attempt to detect a planted bug. Faults are random, so the rarest bugs take about
  a minute to appear. The search ends as soon as the bug is detected."
  300)

(def ^:private server-controls
  "The controls for server bugs, each with the workload and faults that must expose the bug. Most bugs come from
  io.balsa.bugs.BugZoo and io.balsa.tools.faults.PlantedBug. A name with a plus sign combines two bugs. Both bugs are needed
  if two independent safeguards prevent the same anomaly."
  [["a retry is applied again" "idempotency" []]
   ["a session applies a retry again" "register" [:lost-responses] {:client-kind "java"}]
   ["the leader counts entries that it is still flushing" "register" [:power-held]]
   ["a deposed leader serves reads without a quorum + a leader without a majority does not step down"
    "register" [:partition]]
   ["reads skip the quorum check" "register" [:pause]]
   ["half of the servers are a majority" "register" [:partition]]
   ["the leader counts sent entries as replicated" "register" [:partition]]
   ;; This bug lets a lagging follower be elected. That follower lacks some writes. If the other servers have already
   ;; checkpointed those writes, the servers halt instead of losing data, and a halt does not count as a detection. Short
   ;; runs allow more attempts.
   ["a vote ignores the voter's log" "set" [:lag] {:time-limit 10}]
   ["an unknown outcome is reported as not applied" "set" [:partition]]
   ["a write gets the result of another entry at its index + a leader without a majority does not step down"
    "register" [:partition]]
   ["a read does not wait until its index is applied" "register" [:pause :slow]]
   ["a restart forgets the revision" "register" [:restart]]
   ["a pause counts as one tick" "lease-read" [:stale-leader]]
   ["commits are not flushed" "register" [:power]]
   ["a transaction checks only its last condition" "txn" []]
   ["a watch can resume in the middle of a revision" "watch" []]
   ["a delete leaves no tombstone" "history" [] {:anomalies [:wrong-reads]}]
   ;; This control needs restarts, because a server replays recent changes from memory. The bug is in reading the stored
   ;; history, and the server reads that history only after a restart.
   ["a replay takes an omitted value from a newer record" "history" [:restart]]
   ["a former lock holder's fencing token is accepted" "lock" []]
   ["lease time includes the time between a server's terms as leader" "lease" [:pause]]
   ["a server crashes once" "register" [] {:found-by :crashes, :early-checker crashes/checker}]
   ["a follower's read shares a request that was sent before it" "register" [:brief-cuts] {:concurrency 24}]
   ["a held lock is reported as not held" "lock" [] {:anomalies [:holder-denied]}]
   ["a backup does not wait for a checkpoint" "set" [] {:anomalies [:wrong-backups], :time-limit 10}]])

(def ^:private server-patches
  "Patches for the server bugs that are specific to this suite, by bug name."
  {"a server crashes once"
   [["server/ServerRunner.java"
     "return awaitEnd() == null"
     "if (config.dataDirectory().resolveSibling(\"crashed\").toFile().mkdir()) {
        Thread.sleep(10_000);
        Runtime.getRuntime().halt(EXIT_HALTED);
      }
      return awaitEnd() == null"]]

   "a held lock is reported as not held"
   [["port/http/lock/LockService.java" "Holder holder = ((QueryResult.Lock) result).holder();" "Holder holder = null;"]]

   "a backup does not wait for a checkpoint"
   [["server/StoreBackups.java" "return store.requestCheckpoint();" "return Math.min(1, store.requestCheckpoint());"]]})

(def ^:private nginx-control
  "The control for duplicate writes: when a server dies, nginx retries a PUT at another server, so the write can be applied
  twice. This control needs no patch, because the register workload sends PUT requests without idempotency keys.
  Slow links keep more requests in flight when a server is killed."
  ["nginx repeats an unprotected PUT" "register" [:kill :slow]
   {:unpatched? true, :via "nginx", :nginx-directives "proxy_set_header Raft-Forward true;", :rate 1000}])

(def ^:private paging-control
  "The control for complete listings. It needs no patch, because a scan reads the same pages without the guarantee."
  ["a listing joins pages of different revisions" "listing" [] {:unpatched? true, :scan? true, :anomalies [:wrong-reads]}])

(def controls
  "All controls, each as [bug workload nemesis options]."
  (vec (concat server-controls client-bugs/controls etcd/controls [nginx-control paging-control])))

(defn- planted
  "Returns a map from the name of each planted bug to its patches. Each patch is [file snippet replacement]."
  []
  (into (merge server-patches client-bugs/patches etcd/patches)
        (concat
         (for [^Bug bug (BugZoo/all)]
           [(.name bug) (map (fn [^Bug$Patch patch] [(.file patch) (.snippet patch) (.replacement patch)])
                             (.patches bug))])
         (for [^PlantedBug plant (PlantedBug/values)]
           [(.description plant)
            (map (fn [^PlantedBug$Patch patch] [(.file patch) (.snippet patch) (.replacement patch)])
                 (.patches plant))]))))

(defn patches
  "Returns the patches of the named bug, or of several bugs whose names are joined by a plus sign."
  [bug]
  (mapcat #(or ((planted) %)
               (throw (ex-info (str "there is no planted bug of this name: " %) {})))
          (str/split bug #" \+ ")))

(defn- patch!
  "Copies a source file into the directory, unless an earlier patch has already copied the file. Then applies the patch to
  the copy. Returns the copy's path."
  [directory [file snippet replacement]]
  (let [target (io/file directory file)
        source (slurp (first (filter File/.exists (cons target (map #(io/file % file) sources)))))
        [before after :as parts] (str/split source (re-pattern (java.util.regex.Pattern/quote snippet)) -1)]
    (when-not (= 2 (count parts))
      (throw (ex-info (str "a snippet is not in " file " exactly once: " snippet) {})))
    (io/make-parents target)
    (spit target (str before replacement after))
    (str target)))

(defn- compile!
  "Patches and compiles the sources for a bug. Returns the directory of the classes."
  [bug {:keys [jar dir]}]
  (let [classes (io/file dir "classes")
        files (distinct (mapv #(patch! (io/file dir "sources") %) (patches bug)))
        complaints (ByteArrayOutputStream.)]
    (.mkdirs classes)
    (when-not (zero? (.run (ToolProvider/getSystemJavaCompiler) nil complaints complaints
                           (into-array String (concat ["--release" "25" "-proc:none" "-nowarn" "-cp" jar
                                                       "-d" (str classes)]
                                                      files))))
      (throw (ex-info (str "'" bug "' does not compile:\n" complaints) {})))
    (str classes)))

(defn- wrong-already?
  "Returns whether the history of a run in progress already shows a violation."
  [{:keys [early-checker] :as test} history]
  (if early-checker
    (false? (:valid? (early-checker test history)))
    (linearizable/wrong-already? (history/calls history) (history/complete-until history))))

(defn caught?
  "Returns whether a run detected the control's bug. Detection requires an invalid result from the checker that :found-by
  names (default :workload). If the control lists :anomalies, that result must also include at least one of them."
  [{:keys [anomalies found-by] :or {found-by :workload}} results]
  (let [result (found-by results)]
    (and (false? (:valid? result))
         (or (empty? anomalies)
             (boolean (some #(some % (vals result)) anomalies))))))

(defn- find!
  "Repeats a test with the planted bug until the bug is detected (see caught?) or search-max-s has elapsed. Prints the
  outcome and the duration, and returns whether the bug was detected."
  [opts [bug workload nemesis more]]
  (let [start (System/currentTimeMillis)
        passed-s #(quot (- (System/currentTimeMillis) start) 1000)]
    (loop []
      (let [test (tests/prepare (merge opts
                                       {:workload workload, :nemesis nemesis, :client-kind "http"
                                        :time-limit test-max-s, :more-time 0}
                                       more))
            classes (when-not (:unpatched? more) (compile! bug test))
            results (core/run-test! (assoc test :classes classes :over? #(wrong-already? test %)))
            found? (caught? more results)]
        (if (or found? (<= search-max-s (passed-s)))
          (do
            (println (format "%-9s %4d s  %s (%s, --seed %d)" (if found? "found" "GOT AWAY") (passed-s) bug
                             (str/join " " (concat [workload] (map name nemesis) (keep :via [more]))) (:seed test)))
            found?)
          (recur))))))

(defn- runs-here?
  "Returns whether this machine can run a control, and prints the reason if not."
  [opts [bug _ nemesis more]]
  (let [obstacle (obstacles/obstacle (assoc (merge opts more) :nemesis nemesis))]
    (when obstacle
      (println (str "SKIPPED: " bug ": " obstacle)))
    (not obstacle)))

(defn matching
  "Returns the controls whose name contains one of the strings."
  [texts]
  (filter (fn [[bug]] (some #(str/includes? bug %) texts)) controls))

(defn run-all!
  "Runs each control whose name contains one of the --only strings. Returns true if at least one control ran, and every
  control that ran detected its bug."
  [{:keys [only] :as opts}]
  (let [found (mapv #(find! opts %) (filter #(runs-here? opts %) (matching only)))]
    (and (boolean (seq found)) (every? true? found))))
