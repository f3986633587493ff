(ns jepsen.balsa.perf
  "Plots latency and throughput over time as one SVG, with the faults and leader changes marked."
  (:require [clojure.string :as str]
            [jepsen.balsa.evidence :as evidence]
            [jepsen.balsa.history :as history]))

(def ^:private width 1200)
(def ^:private height 300)
(def ^:private left 60)
(def ^:private upper 30)
(def ^:private plot-width 960)
(def ^:private leader-style "stroke='#222' stroke-dasharray='5 3'")
(def ^:private points-max 20000)

(def ^:private colours
  {:ok "#3a7ebf", :info "#e8a33d", :fail "#d1495b"})

(defn- fault-colour
  "Returns a pale colour for this row of the plot. Each row shows one kind of fault. The hue advances by 137 degrees per row,
  so that neighbouring rows differ clearly."
  [row]
  (format "hsl(%d,60%%,86%%)" (mod (* 137 row) 360)))

(defn- seconds
  "Converts nanoseconds to seconds."
  [nanos]
  (/ nanos 1e9))

(defn spans
  "Returns a map of :fault, :row, :start and :end for each injected fault. The span runs from the start of the fault's first
  nemesis operation to the end of its last. Each kind of fault has its own :row in the plot."
  [{:keys [faults]} history]
  (for [[row [fault steps]] (map-indexed vector faults)
        records (->> (history/nemesis-ops history)
                     (filter #(= fault (:fault %)))
                     (partition (* 2 (count steps))))]
    {:fault fault, :row row, :start (:time (first records)), :end (:time (last records))}))

(defn- text
  "Returns an SVG text label."
  [x y label]
  (format "<text x='%.0f' y='%.0f'>%s</text>" (double x) (double y) label))

(defn- shades
  "Returns the shaded background areas that mark the faults. Each kind of fault has its own colour and row."
  [x top spans]
  (let [rows (inc (reduce max 0 (map :row spans)))
        row-height (/ height rows)]
    (for [{:keys [fault row start end]} spans
          :let [y (+ top (* row row-height))]]
      (str (format "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'><title>%s</title></rect>"
                   (x start) (double y) (- (x end) (x start)) (double row-height)
                   (fault-colour row) (name fault))))))

(defn- latencies
  "Plots each operation's latency as a point, on a logarithmic scale from 0.1 ms to 10 s. If there are points-max operations
  or more, plots only a sample of them."
  [x top ops]
  (let [every (inc (quot (count ops) points-max))
        y (fn [nanos] (+ top (* height (- 1 (/ (+ 1 (Math/log10 (min 1e4 (max 0.1 (/ nanos 1e6))))) 5)))))]
    (concat
     (for [[ms label] [[0.1 "0.1 ms"] [1 "1 ms"] [10 "10 ms"] [100 "100 ms"] [1000 "1 s"] [10000 "10 s"]]]
       (text 4 (y (* ms 1e6)) label))
     (for [{:keys [type time invoked]} (take-nth every ops)]
       (format "<circle cx='%.1f' cy='%.1f' r='1.3' fill='%s'/>"
               (x (:time invoked)) (y (- time (:time invoked))) (colours type))))))

(defn- rates
  "Plots the operations per second, with one line for each outcome."
  [x top ops]
  (let [per-second (frequencies (map (juxt :type #(long (seconds (:time %)))) ops))
        most (reduce max 1 (vals per-second))
        y (fn [n] (+ top (* height (- 1.0 (/ n most)))))
        times (map #(long (seconds (:time %))) ops)]
    (list*
     (text 4 (+ top 12) (str most "/s"))
     (text 4 (+ top height) "0/s")
     (for [[type colour] colours]
       (format "<polyline fill='none' stroke='%s' points='%s'/>" colour
               (str/join " " (for [s (range (reduce min times) (inc (reduce max times)))]
                               (format "%.1f,%.1f" (x (* s 1e9)) (y (per-second [type s] 0))))))))))

(defn- vertical
  "Returns a vertical line."
  [x from to attributes]
  (format "<path d='M%.1f %dV%d' %s/>" (double x) from to attributes))

(defn- time-axis
  "Returns the frame and the time axis of a diagram. The axis shows the seconds since the first operation. It has at most 13
  ticks, which are at round numbers."
  [x top start end]
  (let [total (seconds (- end start))
        step (first (for [power (iterate #(* 10 %) 1), factor [1 2 5]
                          :when (<= total (* 12 factor power))]
                      (* factor power)))
        bottom (+ top height)]
    (cons (format "<rect x='%d' y='%d' width='%d' height='%d' fill='none' stroke='#999'/>" left top plot-width height)
          (for [s (range 0 (inc (long total)) step)
                :let [at (x (+ start (* s 1e9)))]]
            (str (vertical at bottom (+ bottom 5) "stroke='#999'") (text (- at 10) (+ bottom 19) (str s " s")))))))

(defn- legend
  "Returns the legend for the outcomes, the leader changes and the faults, in a column beside the diagrams."
  [spans]
  (let [x (+ left plot-width 20)
        y #(+ upper (* 22 %))
        entries (concat (map vector ["succeeded" "unknown outcome" "failed"] (map colours [:ok :info :fail]))
                        (distinct (for [{:keys [fault row]} spans] [(str "fault: " (name fault)) (fault-colour row)])))]
    (list* (vertical (+ x 7) (y 0) (+ (y 0) 14) leader-style)
           (text (+ x 22) (+ (y 0) 12) "new leader seen")
           (for [[i [label colour]] (map vector (iterate inc 1) entries)]
             (str (format "<rect x='%d' y='%d' width='14' height='14' fill='%s'/>" x (y i) colour)
                  (text (+ x 22) (+ (y i) 12) label))))))

(defn svg
  "Returns the complete SVG document."
  [test history]
  (let [ops (filterv :invoked (history/completions history))
        spans (spans test history)
        changes (map :time (evidence/leader-changes history))
        start (reduce min (map (comp :time :invoked) ops))
        end (reduce max (concat (map :time ops) (map :end spans) changes))
        x (fn [time] (+ left (* plot-width (/ (double (max 0 (- time start))) (max 1 (- end start))))))
        diagram (fn [top title draw]
                  (concat [(text left (- top 10) title)]
                          (shades x top spans)
                          (draw x top ops)
                          (for [time changes] (vertical (x time) top (+ top height) leader-style))
                          (time-axis x top start end)))
        lower (+ upper height 60)]
    (str "<svg xmlns='http://www.w3.org/2000/svg' width='" width "' height='" (+ lower height 30)
         "' font-family='sans-serif' font-size='13'>\n<rect width='100%' height='100%' fill='white'/>\n"
         (str/join "\n" (concat (diagram upper "Latency, by the time at which the operation began" latencies)
                                (diagram lower "Operations per second" rates)
                                (legend spans)))
         "\n</svg>\n")))
