(ns jepsen.balsa.etcd.reference
  "Runs the real etcd in place of Balsa, to verify that a workload's checker requires no more than etcd guarantees."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [jepsen.balsa.etcd.gateway :as gateway]
            [jepsen.balsa.kv :as kv]
            [jepsen.balsa.launch :as launch]
            [jepsen.balsa.net :as net])
  (:import (io.balsa.testkit ServerProcess)))

(defn- server
  "Returns a node's etcd process, not yet started. The process serves the harness on the HTTP port, and the clients on the
  etcd port."
  [{:keys [dir etcd etcd-ports nodes] :as test} net node]
  (let [{:keys [host http]} (net/address net node)
        peer-url #(str "http://" (net/dialled net % %))
        client-urls (str/join "," (map #(str "http://" host ":" %) [http (etcd-ports node)]))]
    (ServerProcess. node http
                    ;; ServerProcess passes Balsa's subcommand as the first argument. etcd has no such subcommand, so `shift`
                    ;; drops it.
                    (net/command net node ["sh" "-c" "shift; exec \"$0\" \"$@\"" etcd])
                    ["--name" node
                     "--data-dir" (str (launch/data-dir test node))
                     "--listen-client-urls" client-urls
                     "--advertise-client-urls" client-urls
                     "--listen-peer-urls" (peer-url node)
                     "--initial-advertise-peer-urls" (peer-url node)
                     "--initial-cluster" (str/join "," (map #(str % "=" (peer-url %)) nodes))]
                    (.toPath (io/file dir (str node ".log"))))))

(defn- status
  "Returns the :role and :term of the etcd server at this URL, or nil if the server responds without a status."
  [url]
  (let [{:keys [header leader raftTerm]} (:body (kv/exchange! "POST" (str url "/v3/maintenance/status") {:body "{}"}))]
    (when raftTerm
      {:role (if (= leader (:member_id header)) "leader" "follower"), :term (parse-long raftTerm)})))

(def system
  "Test settings that make jepsen.balsa.db start and query etcd instead of Balsa."
  {:launch server, :status status, :probe-server gateway/server})
