(ns jepsen.balsa.program
  "Runs test applications as separate processes, so that they can be paused and killed. An application's process is called a
  program. A program reads commands from standard input, one EDN form per line, and writes its responses to standard output."
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.balsa.db :as db]
            [jepsen.balsa.jvm :as jvm])
  (:import (java.io BufferedReader File IOException Writer)
           (java.lang ProcessBuilder$Redirect)))

(def ^:private patience-ms
  "The response timeout, after which a program is considered hung. No client call takes this long."
  90000)

(defn- java-command
  "Returns the command that runs the namespace `main` in a new JVM. The JVM uses the harness's class path. If the test has a
  :classes directory or jar, that comes first on the class path."
  [{:keys [classes]} main arguments]
  (concat [(str (io/file (System/getProperty "java.home") "bin" "java"))]
          jvm/serial-collector
          ["-Xmx64m" "-XX:TieredStopAtLevel=1"
           "-cp" (str/join File/pathSeparator (remove nil? [classes (System/getProperty "java.class.path")]))
           ;; Sends library logging to standard error, so that it is not mistaken for a response.
           "clojure.main" "-e" "(System/setOut System/err)" "-m" main]
          arguments))

(defn alive?
  "Returns whether the program is alive. A paused program counts as alive."
  [{:keys [^Process process]}]
  (.isAlive process))

(defn kill!
  "Sends SIGKILL, and waits until the program has exited."
  [{:keys [^Process process ^Thread hook]}]
  (.waitFor (.destroyForcibly process))
  (try
    (.removeShutdownHook (Runtime/getRuntime) hook)
    (catch IllegalStateException _ending nil)))

(defn signal!
  "Sends the named signal to the program. Throws if the signal cannot be sent although the program is still alive."
  [{:keys [^Process process] :as program} signal]
  (let [{:keys [exit err]} (shell/sh "sh" "-c" (str "kill -" signal " " (.pid process)))]
    (when (and (pos? exit) (alive? program))
      (throw (ex-info (str "cannot send SIG" signal ": " err) {})))))

(defn tell!
  "Sends a command to the program without waiting for the response."
  [{:keys [^Writer in]} form]
  (try
    (.write in (prn-str form))
    (.flush in)
    (catch IOException _ended nil))) ; The program has exited; the next call of answer! reports that.

(defn answer!
  "Returns the program's next response. If the program has exited, throws an ex-info whose :error is :killed. If the program
  does not respond within patience-ms, kills it, and throws an ex-info whose :error is :silent."
  [{:keys [^BufferedReader out] :as program}]
  (let [line (deref (future (try (.readLine out) (catch IOException _ended nil))) patience-ms :silent)]
    (when (= :silent line)
      (kill! program))
    (if (string? line)
      (edn/read-string line)
      (throw (ex-info "the program has not answered" {:type :info, :error (or line :killed)})))))

(defn ask!
  "Sends a command to the program, and returns its response."
  [program form]
  (tell! program form)
  (answer! program))

(defn start!
  "Runs the -main function of the namespace `main` in a new process, and waits until the process is ready. Returns the
  program: a map to pass to the other functions of this namespace. The process uses the node's network, or the harness's
  network if node is nil. The process is killed when the harness exits."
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
