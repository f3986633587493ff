(ns jepsen.balsa.net.namespaces
  "A network in which each node has a network namespace. It requires root. A cut drops packets, as in a real partition.
  jepsen/run starts the whole run in a private namespace, so nothing here affects the host network or outlives the run."
  (:require [clojure.java.shell :as shell]
            [clojure.string :as str]
            [jepsen.balsa.net :as net]))

(defn- run-in-shell!
  "Runs a command line, and returns its output. Throws if the command fails."
  [& words]
  (let [line (str/join " " words)
        {:keys [exit out err]} (shell/sh "sh" "-c" line)]
    (when-not (zero? exit)
      (throw (ex-info (str line ": " err) {})))
    out))

(defn- in
  "Runs a command line in the namespace of a node."
  [node & words]
  (apply run-in-shell! "ip netns exec" node words))

(defn- counted
  "Returns how many packets the node's current nftables rules have dropped. heal! deletes the rules and their counters."
  [node]
  (transduce (map (comp parse-long second)) +
             (re-seq #"packets (\d+)" (in node "nft list table ip jepsen"))))

(defrecord Namespaces [addresses dropped]
  net/Net
  (address [_ node] (addresses node))
  (dialled [_ _ to]
    (let [{:keys [host raft]} (addresses to)]
      (str host ":" raft)))
  ;; Uses nsenter, because `ip netns exec` copies the mount table. That copy would keep the other servers' disks mounted, so
  ;; they could not be restored after a power cut.
  (command [_ node command] (concat ["nsenter" (str "--net=/run/netns/" node)] command))

  ;; Drops packets at the receiver, because dropping them at the sender would report an error to the sender.
  (cut! [_ from to]
    (in to "nft add rule ip jepsen input ip saddr" (:host (addresses from)) "counter drop"))
  (heal! [_]
    (doseq [node (keys addresses)]
      (swap! dropped + (counted node))
      (in node "nft flush chain ip jepsen input")))
  (held-back [_] (+ @dropped (transduce (map counted) + (keys addresses))))
  (delay! [_ _] (throw (ex-info "links are slow by proxies only: leave --net away" {})))
  (delayed [_] 0)
  (close! [_]
    ;; Deletes each link explicitly. The kernel destroys a namespace asynchronously, so the link could otherwise still exist
    ;; when the next test tries to create it.
    (run! #(run-in-shell! "ip link delete" (str "to-" %) "&& ip netns delete" %) (keys addresses))
    (run-in-shell! "ip link delete bridge && umount /run/netns")))

(defn- add-node!
  "Creates a node's namespace with one address, and connects the namespace to the shared bridge."
  [node host]
  (run-in-shell! "ip netns add" node)
  (run-in-shell! "ip link add" (str "to-" node) "type veth peer name eth0 netns" node)
  (run-in-shell! "ip link set" (str "to-" node) "master bridge up")
  (in node "ip address add" (str host "/24") "dev eth0")
  (in node "ip link set eth0 up")
  (in node "ip link set lo up")
  (in node "nft add table ip jepsen")
  (in node "nft 'add chain ip jepsen input { type filter hook input priority 0; }'"))

(defn open
  "Creates a namespace for each node, and returns the network. A bridge connects the namespaces to each other and to the
  harness."
  [nodes]
  (let [address (fn [i] {:host (str "10.0.0." (+ 11 i)), :http 8081, :raft 9081})
        addresses (into {} (map-indexed (fn [i node] [node (address i)])) nodes)]
    (run-in-shell! "mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns")
    (run-in-shell! "ip link set lo up && ip link add bridge type bridge && ip address add 10.0.0.1/24 dev bridge")
    (run-in-shell! "ip link set bridge up")
    (doseq [[node {:keys [host]}] addresses]
      (add-node! node host))
    (->Namespaces addresses (atom 0))))
