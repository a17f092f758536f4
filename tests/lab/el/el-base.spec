# What the rest of the root is to rpm and dnf: see ../parts/el.sh. With the macro stand_in it is another package, of that name.
Name:           %{?stand_in}%{!?stand_in:el-base}
Version:        9
Release:        1
Summary:        The distribution, as far as a lab's node needs it
License:        MIT
BuildArch:      noarch
AutoReqProv:    no
# By this dnf knows $releasever.
Provides:       system-release = 9
Provides:       system-release(releasever) = 9
%{lua:
for line in io.lines(rpm.expand("%{provides}")) do
	print("Provides: " .. line .. "\n")
end
}

%description
Stands for the packages whose files the lab has from Debian.

%files
