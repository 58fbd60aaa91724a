#!/bin/sh
# Writes the whole file system of the image: the program, a shell with a few tools, their libraries,
# and public authorities. It needs root on Debian or a derivative.
#
#   sh deploy/container/assemble.sh PROGRAM DIRECTORY
set -eu
umask 022

program="${1:?the program}"
root="${2:?the directory}"
user=10001
# The tools of member.sh and of the compose file, and a few for operators. `kubectl cp` needs tar.
tools="cat chown cmp cp df du grep ls mkdir mv rm sed sh sleep tar timeout"

mkdir -p "$root/bin" "$root/etc" "$root/usr/share" "$root/var/lib/dpkg/status.d"
install -D -m 755 "$program" "$root/usr/local/bin/acquaint"
install -m 755 "$(dirname "$0")/member.sh" "$root/usr/local/bin/acquaint-member"
# A new volume gets the owner of the folder that it covers.
install -d -m 755 -o "$user" -g "$user" "$root/var/lib/acquaint" "$root/backup"
install -d -m 1777 "$root/tmp"

copied=""
# copy FILE [PATH]: copies a file into the image, by default to the same path.
copy() {
    target="$root${2:-$1}"
    mkdir -p "${target%/*}"
    cp --dereference "$1" "$target"
    real="$(realpath "$1")"
    # The package database has one of the two paths.
    copied="$copied $real ${real#/usr}"
}

for tool in $tools; do copy "$(PATH=/bin:/usr/bin command -v "$tool")" "/bin/$tool"; done
linked="$(ldd "$program" "$root"/bin/*)"
if echo "$linked" | grep 'not found' >&2; then
    echo "assemble: cannot copy the libraries: some are missing" >&2
    exit 1
fi
for library in $(echo "$linked" | sed -n 's|.*[[:space:]]\(/[^ ]*\) (0x.*|\1|p' | sort -u); do
    copy "$library"
done
copy /etc/os-release
copy /etc/debian_version
copy /etc/ssl/certs/ca-certificates.crt
cp -R /usr/share/common-licenses "$root/usr/share/"

# The licence of each package, and its version for vulnerability scanners.
# shellcheck disable=SC2086
packages="$(dpkg-query --search $copied 2>/dev/null | sed '/diversion/d; s/: .*//' | sort -u)"
for package in $packages ca-certificates; do
    name="${package%:*}"
    dpkg-query --status "$package" >"$root/var/lib/dpkg/status.d/$name"
    [ ! -f "/usr/share/doc/$name/copyright" ] || copy "/usr/share/doc/$name/copyright"
done

printf '%s\n' "root:x:0:0::/:/bin/sh" "acquaint:x:$user:$user::/var/lib/acquaint:/bin/sh" \
    >"$root/etc/passwd"
printf '%s\n' "root:x:0:" "acquaint:x:$user:" >"$root/etc/group"
echo "hosts: files dns" >"$root/etc/nsswitch.conf"
find "$root" -exec touch --no-dereference --date="@${SOURCE_DATE_EPOCH:-0}" {} +
