(ns jepsen.balsa.net
  "The network between servers, and its partitions. A partition is a set of cuts, and a cut [a b] means that nothing that a
  sends reaches b."
  (:require [jepsen.balsa.random :as random]))

(defprotocol Net
  "Jepsen's net, with what the servers of a test need to be started on it."
  (address [net node] "The :host of a node, with its :http and :raft ports.")
  (dialled [net from to] "host:port at which the first node dials the second.")
  (command [net node command] "The command that runs another one where the node is.")
  (cut! [net from to] "Holds back what the first node sends to the second.")
  (heal! [net] "Lets everything through.")
  (held-back [net] "How often something was held back since the run began.")
  (delay! [net millis] "Passes on later what comes from now on.")
  (delayed [net] "How often something came later since the run began.")
  (close! [net] "Leaves nothing behind."))

(defn url
  "Returns the URL of a node's HTTP API."
  [net node]
  (let [{:keys [host http]} (address net node)]
    (str "http://" host ":" http)))

(defn- between
  "Cuts in both directions between each of these nodes and each of those."
  [these those]
  (set (for [a these, b those, cut [[a b] [b a]]] cut)))

(defn isolate
  "One node alone."
  [node nodes]
  (between [node] (remove #{node} nodes)))

(defn- halves
  "A minority and a majority."
  [nodes]
  (let [order (random/shuffled nodes)]
    (apply between (split-at (quot (count nodes) 2) order))))

(defn- bridge
  "Two halves that only one node can reach, which is in neither."
  [nodes]
  (let [[_ & others] (random/shuffled nodes)]
    (apply between (split-at (quot (count others) 2) others))))

(defn- one-way
  "A node that hears nobody, or that nobody hears."
  [node nodes]
  (let [others (remove #{node} nodes)]
    (set (if (zero? (random/below 2))
           (map #(vector node %) others)
           (map #(vector % node) others)))))

(defn- ring
  "Every node reaches a majority, and no two the same one. Needs five nodes: of three it would cut every link."
  [nodes]
  (let [order (random/shuffled nodes)
        n (count order)
        reach (quot n 4)
        near? (fn [i j] (let [distance (mod (- i j) n)] (<= (min distance (- n distance)) reach)))]
    (set (for [i (range n), j (range n) :when (not (near? i j))]
           [(order i) (order j)]))))

(defn partition-of
  "A shape, drawn by chance, and its cuts. Half of them part the leader from others."
  [{:keys [nodes]} leader]
  (let [shape (random/one-of (cond-> [:leader-alone :leader-alone :one-way :one-way :halves :one-alone :bridge]
                               (<= 5 (count nodes)) (conj :ring)))]
    [shape
     (case shape
       :leader-alone (isolate leader nodes)
       :one-way (one-way leader nodes)
       :halves (halves nodes)
       :one-alone (isolate (random/one-of nodes) nodes)
       :bridge (bridge nodes)
       :ring (ring nodes))]))
