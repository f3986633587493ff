(ns jepsen.balsa.balancer-test
  "Tests the load balancer between an application and the servers."
  (:require [clojure.test :refer [deftest is testing]]
            [jepsen.balsa.net.balancer :as balancer])
  (:import (io.balsa.process Ports)
           (java.net InetAddress ServerSocket Socket URI)))

(def ^:private timeout-ms 60000)

(defn- listen
  "Opens a free loopback port."
  []
  (doto (ServerSocket. 0 8 (InetAddress/getByName "127.0.0.1")) (.setSoTimeout timeout-ms)))

(defn- send!
  "Writes the byte n to the socket `from`. Returns a future of the next byte that the socket `to` reads."
  [^Socket from ^Socket to n]
  (.write (.getOutputStream from) (int n))
  (future (.read (.getInputStream to))))

(deftest balances-cuts-and-restarts
  (with-open [a (listen), b (listen)]
    (let [balancer (balancer/open (map #(str "http://127.0.0.1:" %) [(.getLocalPort a) (Ports/free) (.getLocalPort b)]))
          connect #(Socket. "127.0.0.1" (.getPort (URI/create (:url balancer))))]
      (try
        (with-open [to-a (connect), at-a (.accept a), to-b (connect), at-b (.accept b)]
          (testing "a server that is down is skipped"
            (is (= 1 (deref (send! to-b at-b 1) timeout-ms nil))))
          (testing "a cut delays traffic"
            (balancer/cut! balancer)
            (let [received (send! to-a at-a 2)]
              (is (nil? (deref received 100 nil)))
              (balancer/heal! balancer)
              (is (= 2 (deref received timeout-ms nil)))))
          (testing "a restart loses it"
            (balancer/cut! balancer)
            (let [received (send! at-a to-a 3)]
              (balancer/restart! balancer)
              (is (= -1 (deref received timeout-ms nil))))))
        (finally (balancer/close! balancer))))))

(deftest loses-responses-but-not-requests
  (with-open [server (listen)]
    (let [balancer (balancer/open [(str "http://127.0.0.1:" (.getLocalPort server))])]
      (try
        (with-open [client (Socket. "127.0.0.1" (.getPort (URI/create (:url balancer)))), accepted (.accept server)]
          (is (= 0 (balancer/lose-responses! balancer 1)))
          (is (= 1 (deref (send! client accepted 1) timeout-ms nil)))
          (is (= -1 (deref (send! accepted client 2) timeout-ms nil)))
          (is (= 1 (balancer/lose-responses! balancer 0))))
        (finally (balancer/close! balancer))))))
