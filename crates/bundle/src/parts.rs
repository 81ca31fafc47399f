//! A byte stream in one file or several: `site.tar`, or `site.tar.001`, `site.tar.002` and so on, which `cat` can join.

use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug)]
pub struct Parts {
    path: PathBuf,
    /// The size of every part but the last. `None` for a single file.
    part_size: Option<u64>,
}

pub struct RangeReader<'p> {
    parts: &'p Parts,
    offset: u64,
    end: u64,
}

impl Read for RangeReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let wanted = usize::try_from(self.end - self.offset).map_or(buffer.len(), |left| left.min(buffer.len()));
        if wanted == 0 {
            return Ok(0);
        }
        let (number, offset, _) = self.parts.locate(self.offset);
        let count = File::open(self.parts.part_path(number))?.read_at(&mut buffer[..wanted], offset)?;
        self.offset += count as u64;
        if count == 0 { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(count) }
    }
}

impl Parts {
    pub fn new(path: &Path, size: Option<u64>) -> Self {
        Self { path: path.to_owned(), part_size: size }
    }

    /// Finds the existing parts, from the name of the archive or of its first part.
    pub fn find(path: &Path) -> io::Result<Self> {
        let base_path =
            if path.extension().is_some_and(|end| end == "001") { path.with_extension("") } else { path.to_owned() };
        let sizes = (0..3).filter_map(|number| fs::metadata(Self::new(&base_path, Some(1)).part_path(number)).ok());
        match sizes.map(|part| part.len()).max() {
            Some(size) if base_path != path || !path.exists() => Ok(Self::new(&base_path, Some(size.max(1)))),
            _ if fs::metadata(path)?.is_dir() => Err(io::ErrorKind::IsADirectory.into()),
            _ => File::open(path).map(|_| Self::new(path, None)),
        }
    }

    fn part_path(&self, number: u64) -> PathBuf {
        self.part_size
            .map_or_else(|| self.path.clone(), |_| self.path.with_added_extension(format!("{:03}", number + 1)))
    }

    /// The part that contains an offset, the offset within it, and the bytes from there to its end.
    fn locate(&self, offset: u64) -> (u64, u64, u64) {
        let size = self.part_size.unwrap_or(u64::MAX);
        (offset / size, offset % size, size - offset % size)
    }

    pub fn files(&self) -> Vec<PathBuf> {
        let max_parts = if self.part_size.is_some() { u64::MAX } else { 1 };
        (0..max_parts).map(|number| self.part_path(number)).take_while(|path| path.exists()).collect()
    }

    /// A part before the last one that is missing or short.
    pub fn find_incomplete_part(&self) -> Option<PathBuf> {
        let size = self.part_size?;
        let number =
            (0..).find(|number| fs::metadata(self.part_path(*number)).ok().is_none_or(|part| part.len() != size))?;
        (1..10).any(|later| self.part_path(number + later).exists()).then(|| self.part_path(number))
    }

    pub fn read(&self, offset: u64, size: u64) -> RangeReader<'_> {
        RangeReader { parts: self, offset, end: offset.saturating_add(size) }
    }

    /// The file that contains this offset, even if it is missing.
    pub fn file_of(&self, offset: u64) -> PathBuf {
        self.part_path(self.locate(offset).0)
    }

    pub fn write(&self, mut offset: u64, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            let (number, part_offset, remaining) = self.locate(offset);
            let (chunk, rest) =
                bytes.split_at(usize::try_from(remaining).map_or(bytes.len(), |remaining| remaining.min(bytes.len())));
            File::options()
                .write(true)
                .create(true)
                .truncate(false)
                .open(self.part_path(number))?
                .write_all_at(chunk, part_offset)?;
            (offset, bytes) = (offset + chunk.len() as u64, rest);
        }
        Ok(())
    }

    pub fn truncate(&self, end: u64) -> io::Result<()> {
        let (last, part_offset, _) = self.locate(end);
        for (number, path) in (0..).zip(self.files()).collect::<Vec<_>>().into_iter().rev() {
            if number > last || (number == last && part_offset == 0) {
                fs::remove_file(path)?;
            } else if number == last {
                File::options().write(true).open(path)?.set_len(part_offset)?;
            }
        }
        Ok(())
    }

    /// Syncs and renames the parts. The first part is renamed last, because a bundle is found by it.
    pub fn rename(&self, to: &Path) -> io::Result<()> {
        let (new, files) = (Self::new(to, self.part_size), self.files());
        files.iter().try_for_each(|path| File::open(path)?.sync_all())?;
        (0..files.len() as u64)
            .rev()
            .try_for_each(|number| fs::rename(self.part_path(number), new.part_path(number)))?;
        File::open(to.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new(".")))?.sync_all()
    }
}
