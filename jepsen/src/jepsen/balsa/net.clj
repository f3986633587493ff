(ns jepsen.balsa.net
  "The network between servers, and its partitions. A partition is a set of cuts. The cut [a b] blocks all traffic from node
  a to node b."
  (:require [jepsen.balsa.random :as random]))

(defprotocol Net
  "Like Jepsen's Net protocol, plus the addresses and commands that are needed to start servers on the network."
  (address [net node] "The :host of a node, with its :http and :raft ports.")
  (dialled [net from to] "Returns the host:port that the first node uses to connect to the second.")
  (command [net node command] "Wraps a command so that it runs on the node's network.")
  (cut! [net from to] "Blocks traffic from the first node to the second.")
  (heal! [net] "Removes all cuts.")
  (held-back [net] "Returns how often traffic was blocked since the run began.")
  (delay! [net millis] "Delays all further traffic by this many milliseconds.")
  (delayed [net] "Returns how often traffic was delayed since the run began.")
  (close! [net] "Releases all resources of the network."))

(defn url
  "Returns the URL of a node's HTTP API."
  [net node]
  (let [{:keys [host http]} (address net node)]
    (str "http://" host ":" http)))

(defn- between
  "Returns the cuts, in both directions, between two groups of nodes."
  [these those]
  (set (for [a these, b those, cut [[a b] [b a]]] cut)))

(defn isolate
  "Returns the cuts that isolate one node."
  [node nodes]
  (between [node] (remove #{node} nodes)))

(defn- halves
  "Returns the cuts that split the nodes into a random minority and majority."
  [nodes]
  (let [order (random/shuffled nodes)]
    (apply between (split-at (quot (count nodes) 2) order))))

(defn- bridge
  "Returns the cuts for a bridge partition: one random node can reach all others, and those others are split into two
  halves."
  [nodes]
  (let [[_ & others] (random/shuffled nodes)]
    (apply between (split-at (quot (count others) 2) others))))

(defn- one-way
  "Returns the cuts that block either all incoming or all outgoing traffic of a node."
  [node nodes]
  (let [others (remove #{node} nodes)]
    (set (if (zero? (random/below 2))
           (map #(vector node %) others)
           (map #(vector % node) others)))))

(defn- ring
  "Returns the cuts that arrange the n nodes in a ring. Each node can reach only its (quot n 4) nearest neighbours on each
  side. With five nodes, each node can thus reach a different majority. Do not use this function with three nodes, because it
  would cut every link."
  [nodes]
  (let [order (random/shuffled nodes)
        n (count order)
        reach (quot n 4)
        near? (fn [i j] (let [distance (mod (- i j) n)] (<= (min distance (- n distance)) reach)))]
    (set (for [i (range n), j (range n) :when (not (near? i j))]
           [(order i) (order j)]))))

(defn partition-of
  "Picks a random partition, and returns [shape cuts]. At least half of the choices target the leader."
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
