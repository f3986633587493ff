(ns jepsen.balsa.program
  "Programs of users, beside the servers: processes of their own, which can be paused and killed like any. Each does what it
  is told on its input, a form a line, and says on its output what came of it."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.jvm :as jvm])
  (:import (java.io BufferedReader File IOException Writer)
           (java.lang ProcessBuilder$Redirect)))

(def ^:private patience-ms
  "Behind it a program hangs: no call of a client lasts as long."
  90000)

(defn- java-command
  "Java with the harness's classes; those in :classes, when there are any, come before them."
  [{:keys [classes]} main arguments]
  (concat [(str (io/file (System/getProperty "java.home") "bin" "java"))]
          jvm/serial-collector
          ["-Xmx64m" "-XX:TieredStopAtLevel=1"
           "-cp" (str/join File/pathSeparator (remove nil? [classes (System/getProperty "java.class.path")]))
           ;; What libraries log must not pass for an answer: it goes to standard error.
           "clojure.main" "-e" "(System/setOut System/err)" "-m" main]
          arguments))

(defn alive?
  "Whether the program runs, be it stopped."
  [{:keys [^Process process]}]
  (.isAlive process))

(defn kill!
  "SIGKILL; returns when the program is gone."
  [{:keys [^Process process ^Thread hook]}]
  (.waitFor (.destroyForcibly process))
  (try
    (.removeShutdownHook (Runtime/getRuntime) hook)
    (catch IllegalStateException _ending nil)))

(defn signal!
  "Sends the signal with this name. Throws if that fails while the program runs."
  [{:keys [^Process process] :as program} signal]
  (let [{:keys [exit err]} (shell/sh "sh" "-c" (str "kill -" signal " " (.pid process)))]
    (when (and (pos? exit) (alive? program))
      (throw (ex-info (str "cannot send SIG" signal ": " err) {})))))

(defn tell!
  "Has the program do something, and waits for nothing."
  [{:keys [^Writer in]} form]
  (try
    (.write in (prn-str form))
    (.flush in)
    (catch IOException _ended nil))) ; Its answer will say so.

(defn answer!
  "What came of what the program was told. Throws an ex-info with :type and :error when it has ended, or says nothing for so
  long that it hangs; then it is killed."
  [{:keys [^BufferedReader out] :as program}]
  (let [line (deref (future (try (.readLine out) (catch IOException _ended nil))) patience-ms :silent)]
    (when (= :silent line)
      (kill! program))
    (if (string? line)
      (edn/read-string line)
      (throw (ex-info "the program has not answered" {:type :info, :error (or line :killed)})))))

(defn ask!
  "Has the program do something; what came of it."
  [program form]
  (tell! program form)
  (answer! program))

(defn start!
  "Starts the namespace's -main as a program on the machine of a node, or of the harness if node is nil, and waits until it
  is ready. It does not outlive the harness."
  [test node main & arguments]
  (let [command (cond->> (java-command test main arguments)
                  node (db/command-beside test node))
        process (.start (doto (ProcessBuilder. ^java.util.List command)
                          (.redirectError ProcessBuilder$Redirect/INHERIT)))
        hook (Thread. #(.destroyForcibly process))
        program {:process process, :hook hook, :in (.outputWriter process), :out (.inputReader process)}]
    (.addShutdownHook (Runtime/getRuntime) hook)
    (answer! program)
    program))
