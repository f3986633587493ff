# shellcheck shell=bash
# Unpacks a JVM of another platform, and its emulator for Debian 12 on x86-64. Each function ends by creating the launcher DIR/java.

# install_qemu DIR
install_qemu() {
  local root=$1/root link
  rm -rf "$1"
  retry unpack_debian "$root" bookworm amd64 qemu-user-static
  retry unpack_debian "$root" trixie arm64 openjdk-25-jre-headless libc6 libstdc++6 libgcc-s1 zlib1g
  ln -s usr/lib "$root/lib"
  find "$root" -lname '/*' | while read -r link; do ln -sfn "$root$(readlink "$link")" "$link"; done
  # Without binfmt, the JVM cannot start its spawn helper. The default CPU emulates pointer authentication, which is slow.
  cat >"$1/java" <<END
#!/bin/sh
exec "$root/usr/bin/qemu-aarch64-static" -U LD_LIBRARY_PATH -cpu neoverse-n1 -L "$root" \\
  "$root/usr/lib/jvm/java-25-openjdk-arm64/bin/java" -Djdk.lang.Process.launchMechanism=FORK "\$@"
END
  chmod +x "$1/java"
}

# install_wine DIR: use its launcher only in a network namespace that has nothing but loopback.
install_wine() {
  local root=$1/root system=$1/prefix/drive_c/windows/system32
  rm -rf "$1"
  conda_install "$1/jdk" --platform win-64 --no-deps openjdk=25
  retry unpack_debian "$root" bookworm amd64 wine64 libwine libz-mingw-w64 libunwind8
  ln -sf wineserver64 "$root/usr/lib/wine/wineserver"
  mkdir -p "$system"
  cp "$root/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$system"
  # The server of this prefix would outlive the step, and keep a later run in this run's network namespace.
  cat >"$1/java" <<END
#!/bin/bash
export HOME="$1" TMPDIR="$1" WINEPREFIX="$1/prefix" WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=
export LD_LIBRARY_PATH="$root/usr/lib/x86_64-linux-gnu" LC_ALL=C.UTF-8
trap '"$root/usr/lib/wine/wineserver" --kill' EXIT
"$root/usr/lib/wine/wine64" "$1/jdk/Library/lib/jvm/bin/java.exe" "\$@"
END
  chmod +x "$1/java"
}
