(ns jepsen.balsa.timeline
  "Renders a history as an HTML timeline: time runs downwards, and each thread has a column."
  (:require [clojure.string :as str]
            [jepsen.balsa.history :as history]))

(def ^:private ops-max
  "The maximum number of operations to show, because a larger page is slow in a browser. If the history is longer, only its
  latest operations are shown."
  5000)

(def ^:private nanos-per-pixel 1000000)
(def ^:private column-width 110)

(def ^:private style
  (str "body{font:11px sans-serif;position:relative}"
       "div{position:absolute;overflow:hidden;width:104px;min-height:13px;border-radius:2px;padding:0 2px}"
       ".ok{background:#cfe3f5}.info{background:#fbe0b5}.fail{background:#f3c2c8}"
       ".nemesis{background:#ddd}div:hover{overflow:visible;width:auto;z-index:1;border:1px solid}"))

(defn- escape
  "Escapes text for HTML."
  [text]
  (str/escape (str text) {\< "&lt;", \> "&gt;", \& "&amp;", \" "&quot;"}))

(defn- block
  "Renders an operation as a box. The box extends from the operation's invocation to its completion."
  [origin threads {:keys [process type f value error time invoked] :as op}]
  (let [start (:time invoked time)
        column (if (= :nemesis process) 0 (inc (mod process threads)))]
    (format "<div class='%s' style='left:%dpx;top:%dpx;height:%dpx' title=\"%s\">%s %s</div>"
            (if (= :nemesis process) "nemesis" (name type))
            (* column column-width)
            (+ 40 (quot (- start origin) nanos-per-pixel))
            (quot (- time start) nanos-per-pixel)
            (escape (str "process " process ", " (name type) " after " (quot (- time start) 1000000) " ms"
                         (when error (str ", " error)) " " (pr-str (dissoc op :invoked))))
            (name f)
            (escape (pr-str value)))))

(defn html
  "Returns the HTML page."
  [{:keys [threads]} history]
  (let [ops (->> (concat (history/completions history) (filter :done? (history/nemesis-ops history)))
                 (sort-by :index)
                 (take-last ops-max))
        origin (reduce min (map #(:time (:invoked % %)) ops))]
    (str "<!doctype html><meta charset=utf-8><title>Timeline</title><style>" style "</style>\n"
         "<p>A millisecond is a pixel. The first column is the nemesis, each other one a client. The last "
         (count ops) " operations.</p>\n"
         (str/join "\n" (map #(block origin threads %) ops)))))
