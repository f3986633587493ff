(ns jepsen.balsa.recipes.host
  "Manages one test application (see jepsen.balsa.app.base): its process and, with --via proxy, its load balancer."
  (:require [jepsen.balsa.db :as db]
            [jepsen.balsa.net.balancer :as balancer]
            [jepsen.balsa.program :as program]))

(defn open!
  "Starts the application, and returns its host: a map to pass to the other functions of this namespace. The application has
  a single endpoint: the node, nginx, or a load balancer for all nodes. Applications on the test's first node use stale reads
  by default. This setting verifies that locks, caches and the other recipes are correct regardless of the client's default
  consistency. With --released-client, applications on every second node use that client."
  [{:keys [nginx-url nodes via released-client] :as test} node main settings]
  (let [balancer (when (= "proxy" via)
                   (balancer/open (map #(db/url test %) (cons node (remove #{node} nodes)))))
        proxy-url (:url balancer nginx-url)
        settings (assoc settings
                        :url (or proxy-url (db/url test node))
                        :without-sessions (:without-sessions test)
                        :consistency (if (= node (first nodes)) "STALE" "LINEARIZABLE"))
        released? (and released-client (some #{node} (take-nth 2 (rest nodes))))
        start! #(program/start! (cond-> test released? (assoc :classes released-client))
                                (when-not proxy-url node) main (pr-str settings))]
    {:server (db/url test node), :balancer balancer, :start! start!, :program (atom (start!)), :killed? (atom false)}))

(defn program!
  "Returns the application's process, as created by program/start!. If kill! has ended the previous process, starts a new
  process first."
  [{:keys [program start! killed?]}]
  (when (compare-and-set! killed? true false)
    (reset! program (start!)))
  @program)

(defn kill!
  "Kills the application."
  [{:keys [program killed?]}]
  (reset! killed? true)
  (program/kill! @program))

(defn isolated
  "Calls f while the application is paused (:pause) or partitioned from all servers (:cut or :drop), and returns the result
  of f. When a :cut ends, the blocked traffic is delivered. When a :drop ends, the connections are closed, and the blocked
  traffic is lost."
  [{:keys [program balancer]} fault f]
  (if (= :pause fault)
    (program/signal! @program "STOP")
    (balancer/cut! balancer))
  (try
    (f)
    (finally
      (case fault
        :pause (program/signal! @program "CONT")
        :cut (balancer/heal! balancer)
        :drop (balancer/restart! balancer)))))

(defn close!
  "Ends the application and its balancer."
  [{:keys [balancer] :as host}]
  (kill! host)
  (some-> balancer balancer/close!))
