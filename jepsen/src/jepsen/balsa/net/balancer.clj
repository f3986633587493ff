(ns jepsen.balsa.net.balancer
  "A TCP load balancer between clients and servers. Connections are assigned round-robin, skipping any server that does not
  accept the connection. There are no health checks."
  (:import (io.balsa.process Ports)
           (java.io Closeable IOException)
           (java.net InetAddress InetSocketAddress ServerSocket Socket URI)))

(def ^:private connect-timeout-ms 2000)

(defn- spawn!
  "Runs f on a new daemon thread. Ignores an IOException from f, because that exception indicates a closed socket."
  [f]
  (doto (Thread. ^Runnable #(try (f) (catch IOException _closed nil)) "balancer")
    (.setDaemon true)
    .start))

(defn- disconnect!
  "Closes the sockets."
  [{:keys [sockets]} closing]
  (run! Closeable/.close closing)
  (apply swap! sockets disj closing))

(defn- lost?
  "Decides at random whether to drop a chunk of response data, and counts the dropped chunks."
  [{:keys [loss lost]}]
  (and (< (rand) @loss) (swap! lost inc)))

(defn- pump!
  "Forwards data in one direction of a connection. If (lose?) is true for a chunk, drops the chunk and closes the connection.
  During a partition (see cut!), delays both data and the end of the stream."
  [{:keys [healed] :as balancer} ^Socket from ^Socket to lose?]
  (try
    (.setTcpNoDelay to true)
    (let [buffer (byte-array 16384)]
      (loop []
        (let [length (.read (.getInputStream from) buffer)]
          (deref @healed)
          (when (and (pos? length) (not (lose?)))
            (.write (.getOutputStream to) buffer 0 length)
            (recur)))))
    (finally (disconnect! balancer [from to]))))

(defn- connect
  "Returns a socket connected to the URL's address, or nil if the connection fails."
  [url]
  (let [uri (URI/create url)
        socket (Socket.)]
    (try
      (doto socket (.connect (InetSocketAddress. (.getHost uri) (.getPort uri)) (int connect-timeout-ms)))
      (catch IOException _ (.close socket)))))

(defn- relay!
  "Tries the URLs in order until a server accepts a connection, and relays traffic between the client and that server.
  Disconnects the client if every attempt fails."
  [{:keys [sockets] :as balancer} client urls]
  (swap! sockets conj client)
  (if-let [server (some connect urls)]
    (do (swap! sockets conj server)
        (spawn! #(pump! balancer server client (partial lost? balancer)))
        (pump! balancer client server (constantly false)))
    (disconnect! balancer [client])))

(defn open
  "Starts a balancer for the URLs, on a free loopback port. Returns the balancer as a map. Clients connect to the map's
  :url."
  [urls]
  (let [listener (ServerSocket. (Ports/free) 64 (InetAddress/getByName "127.0.0.1"))
        balancer {:url (str "http://127.0.0.1:" (.getLocalPort listener))
                  :listener listener
                  :sockets (atom #{})
                  :loss (atom 0)
                  :lost (atom 0)
                  :healed (atom (deliver (promise) true))}]
    (spawn! (fn []
              (doseq [order (partition (count urls) 1 (cycle urls))
                      :let [client (.accept listener)]]
                (spawn! #(relay! balancer client order)))))
    balancer))

(defn lose-responses!
  "Sets the probability with which the balancer closes a connection instead of forwarding a chunk of response data. Returns
  the total number of connections that the balancer has closed in this way."
  [{:keys [loss lost]} share]
  (reset! loss share)
  @lost)

(defn cut!
  "Starts a partition: stops forwarding traffic, but keeps the connections open."
  [{:keys [healed]}]
  (reset! healed (promise)))

(defn heal!
  "Ends a partition, and forwards the traffic that was held back."
  [{:keys [healed]}]
  (deliver @healed true))

(defn restart!
  "Ends a partition by closing all connections. The traffic that was held back is lost."
  [{:keys [sockets] :as balancer}]
  (disconnect! balancer @sockets)
  (heal! balancer))

(defn close!
  "Closes the port and all connections."
  [{:keys [listener] :as balancer}]
  (Closeable/.close listener)
  (restart! balancer))
