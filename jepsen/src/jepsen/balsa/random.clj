(ns jepsen.balsa.random
  "Seeded randomness. Each thread of a run has its own generator, so that a thread's choices do not depend on the timing of
  other threads."
  (:import (java.util ArrayList Collection Collections Random)))

(def ^:dynamic ^Random *random*
  "The current thread's random number generator."
  (Random.))

(defmacro with-seed
  "Runs the body with a new random number generator that has this seed."
  [seed & body]
  `(binding [*random* (Random. (long ~seed))] ~@body))

(defn below
  "Returns a random integer from 0 to n - 1."
  [n]
  (.nextInt *random* (int n)))

(defn between
  "Returns a random integer from low to high, inclusive."
  [low high]
  (+ low (below (inc (- high low)))))

(defn shuffled
  "Returns the elements of coll in random order."
  [coll]
  (let [order (ArrayList. ^Collection coll)]
    (Collections/shuffle order *random*)
    (vec order)))

(defn one-of
  "Returns a random element of coll, which must not be empty."
  [coll]
  (nth (vec coll) (below (count coll))))
