(ns jepsen.balsa.net.proxies
  "A network that does not require root: all nodes are on 127.0.0.1, and each link between two nodes goes through a proxy in
  the harness. A cut link keeps its connections open, but forwards no data."
  (:require [jepsen.balsa.net :as net])
  (:import (io.balsa.process Ports TcpProxy TcpProxy$Direction)))

(defrecord Proxies [addresses links]
  net/Net
  (address [_ node] (addresses node))
  (dialled [_ from to]
    (str "127.0.0.1:" (if (= from to)
                        (:raft (addresses to))
                        (.port ^TcpProxy (links [from to])))))
  (command [_ _ command] command)

  ;; Either node may have opened a connection that carries data from `from` to `to`. Therefore, cut! blocks one direction in
  ;; each of the two proxies.
  (cut! [_ from to]
    (.cut ^TcpProxy (links [from to]) TcpProxy$Direction/FORWARD)
    (.cut ^TcpProxy (links [to from]) TcpProxy$Direction/BACK))
  (heal! [_] (run! TcpProxy/.heal (vals links)))
  (held-back [_] (transduce (map TcpProxy/.heldBack) + (vals links)))
  (delay! [_ millis] (run! #(TcpProxy/.delay % millis) (vals links)))
  (delayed [_] (transduce (map TcpProxy/.delayed) + (vals links)))
  (close! [_] (run! TcpProxy/.close (vals links))))

(defn open
  "Allocates free ports for the nodes, and starts a proxy for each ordered pair of nodes."
  [nodes]
  (let [addresses (into {} (for [node nodes] [node {:host "127.0.0.1", :http (Ports/free), :raft (Ports/free)}]))]
    (->Proxies addresses
               (into {} (for [from nodes, to nodes :when (not= from to)]
                          [[from to] (TcpProxy. (Ports/free) (:raft (addresses to)))])))))
