# A library as Enterprise Linux 9 packages OpenSSL's: each version has a file of its own, and a link leads to it.
Name:           openssl-stand-in
Version:        %{our_version}
Release:        1
Summary:        OpenSSL's library, in a lab
License:        Apache-2.0
AutoReqProv:    no

%description
For tests of what an update of OpenSSL triggers.

%install
install -D -m 0755 %{library} %{buildroot}/usr/lib64/libssl.so.%{version}
ln -s libssl.so.%{version} %{buildroot}/usr/lib64/libssl.so.3

%files
/usr/lib64/libssl.so.*
