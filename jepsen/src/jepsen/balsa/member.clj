(ns jepsen.balsa.member
  "The registers once more, while servers are removed, come back with nothing, and lose their disks."
  (:require [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.register :as register]))

(def ^:private more-time-s
  "A replacement begins only while all servers are current, which is rare between kills on a slow machine."
  360)

(defn workload
  "As jepsen.balsa.register, with these faults beside those that were asked for."
  [{:keys [faults] :as opts}]
  (assoc (register/workload opts)
         :more-time more-time-s
         :faults (merge faults (select-keys nemesis/faults [:member :wipe]))))
