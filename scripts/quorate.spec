# scripts/package builds this from a finished tree, and defines quorate_version and quorate_tree.

# Hosts identify the binaries by their hashes, so nothing may strip or rewrite them.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# The package must not depend on the build's host name or time.
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
# Every version of RPM reads gzip, and FIPS mode requires SHA-256.
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8

Name: quorate
Version: %{quorate_version}
Release: 1
Summary: Plans, deploys, tests and operates highly available clusters
License: Apache-2.0
# The binaries are static.
AutoReqProv: no

%description
One file describes the hosts. Quorate deploys etcd, MariaDB, HAProxy, keepalived
and nginx on them over SSH, calculates what the cluster survives, and tests it.

%install
mkdir -p "%{buildroot}"
cp -a "%{quorate_tree}" "%{buildroot}/usr"
cd "%{buildroot}/usr"
mv share/zsh/vendor-completions share/zsh/site-functions
install -D -m 644 share/doc/quorate/copyright share/licenses/quorate/LICENSE
rm share/doc/quorate/copyright
mkdir -p libexec/quorate
chmod -R u=rwX,go=rX .

%files
%defattr(-,root,root,-)
/usr/bin/quorate
/usr/libexec/quorate
/usr/share/bash-completion/completions/quorate
/usr/share/fish/vendor_completions.d/quorate.fish
/usr/share/man/man1/quorate*.1.gz
/usr/share/quorate
/usr/share/zsh/site-functions/_quorate
%doc /usr/share/doc/quorate
%license /usr/share/licenses/quorate
