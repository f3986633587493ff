(ns jepsen.balsa.tidy-test
  "Checks the style rules for the suite's sources: docstrings, file length and line length."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is testing]])
  (:import (java.io PushbackReader)))

(def ^:private lines-max 250)
(def ^:private columns-max 125)

(defn- sources
  "Returns the Clojure files below a directory of the module."
  [directory]
  (filter #(str/ends-with? (.getName ^java.io.File %) ".clj") (file-seq (io/file directory))))

(defn- forms
  "Returns the top-level forms of a file, without resolving the aliases of keywords."
  [file]
  (binding [*read-eval* false]
    (with-open [in (PushbackReader. (io/reader file))]
      (into [] (take-while #(not= ::end %)) (repeatedly #(read {:eof ::end, :read-cond :preserve} in))))))

(defn- documented?
  "Returns whether a definition of a function, a macro or a namespace has its docstring."
  [[_ _ docstring]]
  (string? docstring))

(deftest functions-and-namespaces-have-docstrings
  (is (seq (sources "src")))
  (doseq [file (mapcat sources ["src" "test" "library"]), form (forms file)
          :when (and (seq? form) ('#{defn defn- defmacro defmulti ns} (first form)))]
    (testing (str file ": " (second form))
      (is (documented? form)))))

(deftest files-are-small-and-lines-fit
  (doseq [file (mapcat sources ["src" "test" "library"])
          :let [lines (str/split-lines (slurp file))]]
    (testing (str file)
      (is (<= (count lines) lines-max))
      (is (empty? (filter #(< columns-max (count %)) lines)))
      (is (empty? (filter #(re-find #"\s$" %) lines))))))
